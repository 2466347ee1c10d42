// A container's public access level: "blob" allows anonymous reads, "container" also listings.
#pragma once

#include <string>

#include "common/base/result.h"
#include "common/net/http/message.h"
#include "objstore/api/azure/call/call.h"
#include "objstore/object/records/bucket_settings.h"

namespace strata::azure {

// Parses x-ms-blob-public-access and checks that the caller may grant it. Empty: private.
[[nodiscard]] Result<std::string> public_access_header(const Call& call);

// Applies the level to every API, by editing the bucket policy and lifting the public access block.
[[nodiscard]] Status set_public_access(const std::string& bucket, const std::string& access,
                                       object::BucketSettings& settings);

}  // namespace strata::azure
