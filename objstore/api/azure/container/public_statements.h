// Stores Azure's public access levels as bucket policy statements. Their Sid distinguishes them
// from statements set through S3.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "objstore/object/records/bucket_settings.h"

namespace strata::azure {

struct PublicStatement {
  std::string_view sid;
  std::string_view actions;  // space-separated
};

// Replaces the policy's `known` statements with the `wanted` ones; other statements stay. Returns
// the error of access::parse_bucket_policy if the policy becomes too long.
[[nodiscard]] Status set_public_statements(const std::string& bucket,
                                           std::span<const PublicStatement> known,
                                           std::span<const std::string_view> wanted,
                                           object::BucketSettings& settings);

}  // namespace strata::azure
