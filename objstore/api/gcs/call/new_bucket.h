// What the JSON and XML APIs share when they create a bucket.
#pragma once

#include <string>

#include "objstore/api/gcs/call/call.h"
#include "objstore/api/gcs/request/json.h"

namespace strata::gcs {

// The request for a bucket with the settings of a bucket resource, except its ACLs. The caller has
// authorized those settings. lockable: objects may have a retention, which this authorizes; it
// turns on versioning in the document.
[[nodiscard]] Result<object::CreateBucketRequest> new_bucket_request(const Call& call,
                                                                     std::string name,
                                                                     Json& document, bool lockable);

}  // namespace strata::gcs
