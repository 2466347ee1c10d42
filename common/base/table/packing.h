// The encodings of numbers and bits that Parquet and ORC share.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace strata::table {

inline void append_varint(std::string& out, uint64_t value) {
  for (; value >= 0x80; value >>= 7) out += static_cast<char>(value | 0x80);
  out += static_cast<char>(value);
}

[[nodiscard]] constexpr uint64_t zigzag(int64_t value) noexcept {
  return static_cast<uint64_t>(value) << 1 ^ static_cast<uint64_t>(value >> 63);
}

enum class FirstBit : uint8_t { kLowest, kHighest };

[[nodiscard]] inline std::string pack_bits(const std::vector<bool>& bits, FirstBit first) {
  std::string out((bits.size() + 7) / 8, '\0');
  for (size_t i = 0; i < bits.size(); ++i) {
    const size_t shift = first == FirstBit::kLowest ? i % 8 : 7 - i % 8;
    if (bits[i]) out[i / 8] = static_cast<char>(out[i / 8] | 1 << shift);
  }
  return out;
}

}  // namespace strata::table
