// The x-amz-* request headers that S3 defines, and whether each is supported.
//
// Other names (added by proxies and SDKs) are ignored, as on S3. A test compares this list with
// docs/reference/s3-compatibility.md.
// Source: Amazon S3 API reference, "Common request headers" and the headers of every action.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace strata::s3 {

enum class FieldUse : uint8_t {
  kServed,
  kWithoutEffect,  // accepted, but meaningless here
  kRefused         // NotImplemented
};

struct AmzField {
  std::string_view name;  // lower case; a trailing '-' makes it a prefix
  FieldUse use = FieldUse::kServed;
  // The operations that support it, each surrounded by spaces. Empty: unrestricted.
  std::string_view operations{};
};

[[nodiscard]] std::span<const AmzField> amz_fields() noexcept;

// Null for a name that S3 does not define.
[[nodiscard]] const AmzField* find_amz_field(std::string_view lower_name) noexcept;

}  // namespace strata::s3
