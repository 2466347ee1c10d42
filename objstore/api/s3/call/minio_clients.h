// Recognizes MinIO's clients, for the few requests to which they expect another response than
// AWS's.
#pragma once

#include "objstore/api/s3/call/operations.h"

namespace strata::s3 {

// mc, or MinIO's library for any language.
[[nodiscard]] inline bool is_from_minio_client(const Call& call) {
  return call.request.headers().get("user-agent").starts_with("MinIO (");
}

}  // namespace strata::s3
