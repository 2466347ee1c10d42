// The variants of malformed signatures that AWS has its own sentences for.
// common/base/error_values.h explains variants.
#pragma once

#include <string_view>

namespace strata::sigv4::variant {

inline constexpr std::string_view kIncompletePresignedUrl = "incomplete_presigned_url";
inline constexpr std::string_view kMalformedCredential = "malformed_credential";

}  // namespace strata::sigv4::variant
