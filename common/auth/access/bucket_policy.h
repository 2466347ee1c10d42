// Validates a bucket policy, which must name that bucket, S3 actions and principals, and determines
// whether it makes the bucket public.
//
// Source: Amazon S3 user guide, "Bucket policies" and "The meaning of public". Thread rule: pure.
#pragma once

#include <string_view>

#include "common/auth/access/policy.h"
#include "common/base/result.h"

namespace strata::access {

// kInvalidArgument/kMalformedPolicy with S3's message if the policy is invalid.
[[nodiscard]] Result<Policy> parse_bucket_policy(std::string_view text, std::string_view bucket);

// Whether some statement allows something to everyone without a condition that restricts the caller
// or source to fixed values, or to networks of at least /8 (IPv4) or /32 (IPv6).
[[nodiscard]] bool is_public(const Policy& policy);

}  // namespace strata::access
