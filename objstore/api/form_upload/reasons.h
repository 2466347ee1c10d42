// Error codes for form uploads, shared by S3 and Google Cloud Storage.
#pragma once

#include <string_view>

namespace strata::form_upload::reason {

inline constexpr std::string_view kMalformed = "MalformedPOSTRequest";
inline constexpr std::string_view kFieldsTooLong = "MaxPostPreDataLengthExceeded";
inline constexpr std::string_view kInvalid = "InvalidArgument";
inline constexpr std::string_view kInvalidPolicy = "InvalidPolicyDocument";
inline constexpr std::string_view kDenied = "AccessDenied";
inline constexpr std::string_view kFileTooLarge = "EntityTooLarge";
inline constexpr std::string_view kFileTooSmall = "EntityTooSmall";

}  // namespace strata::form_upload::reason
