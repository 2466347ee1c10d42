// Why an API refused a caller, in terms that all clouds share.
// common/base/error_values.h explains variants.
#pragma once

#include <string_view>

namespace strata::gateway::variant {

inline constexpr std::string_view kWrongRegion = "wrong_region";
inline constexpr std::string_view kWrongService = "wrong_service";
inline constexpr std::string_view kUnknownAccessKey = "unknown_access_key";
inline constexpr std::string_view kWrongSignature = "wrong_signature";
inline constexpr std::string_view kClockSkew = "clock_skew";
inline constexpr std::string_view kUrlExpired = "url_expired";
inline constexpr std::string_view kUrlNotYetValid = "url_not_yet_valid";
inline constexpr std::string_view kSignatureVersion2Off = "signature_version2_off";
inline constexpr std::string_view kUnverifiableToken = "unverifiable_token";
// Access is denied, and the caller is not told why.
inline constexpr std::string_view kPlainDenial = "plain_denial";

}  // namespace strata::gateway::variant
