// String helpers and syntax checks for signatures and header names. Internal to this library.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>

#include "common/base/byte_scan.h"
#include "common/base/strings.h"

namespace strata::sigv4 {

inline constexpr size_t kSignatureBytes = 64;

// Concatenates with one allocation.
[[nodiscard]] inline std::string joined(std::initializer_list<std::string_view> parts) {
  size_t bytes = 0;
  for (const std::string_view part : parts) bytes += part.size();
  std::string text(bytes, '\0');
  char* out = text.data();
  for (const std::string_view part : parts) out = std::copy(part.begin(), part.end(), out);
  return text;
}

// 64 lower-case hex digits.
[[nodiscard]] inline bool is_signature(std::string_view text) noexcept {
  return text.size() == kSignatureBytes && all_bytes(text, [](SixteenBytes bytes) {
           return in_range(bytes, '0', '9') | in_range(bytes, 'a', 'f');
         });
}

// A field name in lower case: RFC 9110 token characters without upper case, at least one.
[[nodiscard]] inline bool is_lower_token(std::string_view name) noexcept {
  return !name.empty() && std::all_of(name.begin(), name.end(), [](char c) {
    return is_lower(c) || c == '-' || is_digit(c) ||
           std::string_view("!#$%&'*+.^_`|~").find(c) != std::string_view::npos;
  });
}

}  // namespace strata::sigv4
