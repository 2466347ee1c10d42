// The framing of RocksDB's write-ahead log and manifest: blocks of 32 KiB, in which records lie as
// fragments with a masked CRC32C. Source: RocksDB, db/log_format.h.
#pragma once

#include <bit>
#include <cstdint>
#include <optional>

#include "common/base/bytes.h"
#include "common/base/digest/crc32c.h"

namespace strata::drive {

inline constexpr size_t kLogBlockBytes = 32 * kKiB;
inline constexpr size_t kFragmentHeaderBytes = 7;  // checksum 4, length 2, type 1
inline constexpr size_t kFragmentLengthAt = 4;
inline constexpr size_t kFragmentTypeAt = 6;  // the checksum covers the type and the data
enum class FragmentType : uint8_t { kZero, kFull, kFirst, kMiddle, kLast };

// The CRC32C that the header at the front holds.
[[nodiscard]] inline uint32_t stored_fragment_sum(Bytes header) {
  constexpr uint32_t kMaskDelta = 0xa282ead8;
  constexpr int kMaskRotation = 15;
  return std::rotl(load_little<uint32_t>(header.data()) - kMaskDelta, kMaskRotation);
}

// The length of the data of the valid fragment at the front, if there is one.
[[nodiscard]] inline std::optional<size_t> valid_fragment(
    Bytes bytes, uint8_t type_max = static_cast<uint8_t>(FragmentType::kLast)) {
  if (bytes.size() < kFragmentHeaderBytes) return std::nullopt;
  const size_t length = load_little<uint16_t>(bytes.data() + kFragmentLengthAt);
  const auto type = static_cast<uint8_t>(bytes[kFragmentTypeAt]);
  if (type == 0 || type > type_max || kFragmentHeaderBytes + length > bytes.size()) {
    return std::nullopt;
  }
  const uint32_t sum = digest::crc32c(bytes.subspan(kFragmentTypeAt, 1 + length));
  return sum == stored_fragment_sum(bytes) ? std::optional(length) : std::nullopt;
}

// Where the valid fragments at the front of a block end.
[[nodiscard]] inline size_t end_of_fragments(Bytes block) {
  size_t at = 0;
  while (const auto length = valid_fragment(block.subspan(at))) {
    at += kFragmentHeaderBytes + *length;
  }
  return at;
}

}  // namespace strata::drive
