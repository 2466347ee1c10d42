// Removes aborted multipart uploads: the upload row, the part rows and their blobs.
#pragma once

#include <string>
#include <vector>

#include "common/runtime/async/task.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/store/store.h"

namespace strata::object {

// Builds the mutation that removes the upload, conditional on `seen`. The caller prevents local
// changes to the upload until the commit. kReasonRaced if a peer has changed it.
[[nodiscard]] async::Task<Result<store::Mutation>> upload_removal(
    store::Store& store, std::string bucket, std::string key, UploadId id,
    std::vector<store::Mutation::Seen> seen);

// Extends the mutation to remove the key's uncommitted blocks, if it has any. Call it last before
// the commit: of kScanRowsMax blocks or more, most are removed at once. The caller holds the key's
// lock; the mutation outlives the task.
[[nodiscard]] async::Task<Status> discard_blocks(store::Store& store, std::string bucket,
                                                 std::string key, store::Mutation& mutation);

// Removes all uploads of a bucket, each in a commit of its own. The caller holds the bucket's lock
// exclusively.
[[nodiscard]] async::Task<Status> remove_all_uploads(store::Store& store, std::string bucket);

}  // namespace strata::object
