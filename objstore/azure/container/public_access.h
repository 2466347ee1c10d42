// Whether everybody may read a container: "blob" for its blobs, "container" for its list too.
#pragma once

#include <string>

#include "common/base/result.h"
#include "common/http/message.h"
#include "objstore/azure/call/call.h"
#include "objstore/object/records/bucket_settings.h"

namespace strata::azure {

// x-ms-blob-public-access, if the caller may grant that; empty: nobody but those who may.
[[nodiscard]] Result<std::string> public_access_field(const Call& call);

// Makes it so on every wire: by the bucket's policy, and without its public access block.
[[nodiscard]] Status set_public_access(const std::string& bucket, const std::string& access,
                                       object::BucketSettings& settings);

}  // namespace strata::azure
