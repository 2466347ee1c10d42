// Translates MinIO's policy documents into IAM's.
#pragma once

#include "objstore/api/minio_admin/call.h"

namespace strata::minio_admin {

// The IAM document that grants what this one grants on MinIO. kMalformedPolicy.
[[nodiscard]] Result<iam::Document> translate_policy(std::string_view text);

}  // namespace strata::minio_admin
