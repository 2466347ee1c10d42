// The end of an upload that becomes no object: its row and its parts go, and what they hold.
#pragma once

#include <string>
#include <vector>

#include "common/async/task.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/replica/store.h"

namespace strata::object {

// What removes the upload, if it is still as `seen`. The caller keeps this process from changing it
// until that is committed. kReasonRaced where another process has changed it.
[[nodiscard]] async::Task<Result<replica::Mutation>> end_of_upload(
    replica::Store& store, std::string bucket, std::string key, UploadId id,
    std::vector<replica::Mutation::Seen> seen);

// Removes all uploads of a bucket, each in a commit of its own. The caller is alone in the bucket.
[[nodiscard]] async::Task<Status> end_all_uploads(replica::Store& store, std::string bucket);

}  // namespace strata::object
