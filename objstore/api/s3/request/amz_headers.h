// The x-amz-* request headers that S3 defines, and whether each is supported.
//
// Other names (added by proxies and SDKs) are ignored, as on S3. A test compares this list with
// common/gateway/parameter_tables/s3.toml.
// Source: Amazon S3 API reference, "Common request headers" and the headers of every action.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace strata::s3 {

enum class HeaderUse : uint8_t {
  kServed,
  kWithoutEffect,  // accepted, but meaningless here
  kRefused         // NotImplemented
};

struct AmzHeader {
  std::string_view name;  // lower case; a trailing '-' makes it a prefix
  HeaderUse use = HeaderUse::kServed;
  // The operations that support it, each surrounded by spaces. Empty: unrestricted.
  std::string_view operations{};
  // Another write that ignored it would store other data or grants, or skip a condition.
  bool binds_writes = false;

  [[nodiscard]] bool is_for(std::string_view operation) const noexcept;
};

[[nodiscard]] std::span<const AmzHeader> amz_headers() noexcept;

// Null for a name that S3 does not define.
[[nodiscard]] const AmzHeader* find_amz_header(std::string_view lower_name) noexcept;

}  // namespace strata::s3
