// Recognizes MinIO's clients, for the few requests to which they expect another response than
// AWS's, and decides whether a presigned URL covers one of their headers.
#pragma once

#include "common/base/strings.h"
#include "objstore/api/s3/call/operations.h"

namespace strata::s3 {

// mc, or MinIO's library for any language.
[[nodiscard]] inline bool is_from_minio_client(const Call& call) {
  return call.request.headers().get("user-agent").starts_with("MinIO (");
}

// Whether the holder of a presigned URL may have added this header. Only x-amz-* headers must be
// signed, but MinIO's can widen a request to other keys.
[[nodiscard]] inline bool is_added_to_url(const Call& call, std::string_view header) {
  if (call.request.mechanism() == Mechanism::kQueryV2) return true;
  return call.request.mechanism() == Mechanism::kQuery &&
         !is_one_of(header, split(call.request.query().get("X-Amz-SignedHeaders"), ';'));
}

}  // namespace strata::s3
