// Recognizes AWS region names.
#pragma once

#include <span>
#include <string_view>

namespace strata::s3 {

// Whether AWS has a region of that name, or had: "EU" is eu-west-1 since 2007.
// Source: AWS General Reference, "Amazon S3 endpoints and quotas".
[[nodiscard]] bool is_aws_region(std::string_view name) noexcept;
// All those names.
[[nodiscard]] std::span<const std::string_view> aws_regions() noexcept;

}  // namespace strata::s3
