// Parses the PublicAccessBlock and OwnershipControls documents. Schema violations give
// MalformedXML.
#pragma once

#include <string_view>

#include "common/auth/access/bucket_access.h"
#include "common/base/result.h"

namespace strata::s3 {

// Omitted flags are false.
[[nodiscard]] Result<access::PublicAccessBlock> parse_public_access_block(std::string_view xml);

// OwnershipControls with its one rule.
[[nodiscard]] Result<access::Ownership> parse_ownership_controls(std::string_view xml);

}  // namespace strata::s3
