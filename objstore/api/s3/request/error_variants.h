// The variants of the errors that S3's handlers make.
// common/base/error_values.h explains variants.
#pragma once

#include <string_view>

namespace strata::s3::variant {

inline constexpr std::string_view kBadCannedAcl = "bad_canned_acl";
inline constexpr std::string_view kBadCopySource = "bad_copy_source";
inline constexpr std::string_view kBadOwnership = "bad_ownership";
inline constexpr std::string_view kBadDestination = "bad_destination";
inline constexpr std::string_view kMissingAcl = "missing_acl";
inline constexpr std::string_view kMissingNamespace = "missing_namespace";
inline constexpr std::string_view kNoCorsRuleFits = "no_cors_rule_fits";
inline constexpr std::string_view kUnexpectedOwner = "unexpected_owner";
// Conditions that a write cannot have.
inline constexpr std::string_view kIfNoneMatchEtag = "if_none_match_etag";
inline constexpr std::string_view kIfMatchAny = "if_match_any";
inline constexpr std::string_view kBothEtagConditions = "both_etag_conditions";

}  // namespace strata::s3::variant

// The values of variant::kBadDestination: the first two notification targets that failed, and why.
namespace strata::s3::destination_value {

inline constexpr std::string_view kFirstArn = "first_arn";
inline constexpr std::string_view kFirstProblem = "first_problem";
inline constexpr std::string_view kSecondArn = "second_arn";
inline constexpr std::string_view kSecondProblem = "second_problem";

}  // namespace strata::s3::destination_value
