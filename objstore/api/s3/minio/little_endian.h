// LittleEndianReader: takes numbers and texts off untrusted bytes.
#pragma once

#include <cstdint>
#include <string_view>

namespace strata::s3 {

// A read beyond the end gives nothing, and is remembered.
struct LittleEndianReader {
  std::string_view rest;
  bool cut_short = false;

  std::string_view text(uint64_t bytes) {
    cut_short |= bytes > rest.size();
    if (cut_short) return rest = {};
    const std::string_view taken = rest.substr(0, bytes);
    rest.remove_prefix(bytes);
    return taken;
  }

  // bytes: at most 8.
  uint64_t number(uint64_t bytes) {
    const std::string_view digits = text(bytes);
    uint64_t value = 0;
    for (size_t i = digits.size(); i > 0; --i)
      value = value << 8 | static_cast<uint8_t>(digits[i - 1]);
    return value;
  }
};

}  // namespace strata::s3
