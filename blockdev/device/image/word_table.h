// Reads the tables of 64-bit words by which VHDX and qcow images find their blocks.
#pragma once

#include <algorithm>

#include "blockdev/device/image/image_type.h"

namespace strata::image {

[[nodiscard]] inline Error unknown_tables() {
  return {Code::kCorrupt, "the image is damaged: its tables have an unknown form"};
}

// Exactly `length` bytes, which the caller bounds.
[[nodiscard]] inline Result<ByteVector> read_table(ImageFile& file, uint64_t offset,
                                                   uint64_t length) {
  TRY_ASSIGN(ByteVector out, read_up_to(file, offset, length));
  if (out.size() != length) return unknown_tables();
  return out;
}

// Calls `visit` with the index and the bytes of each entry of a table of 64-bit words.
template <typename Visit>
[[nodiscard]] Status visit_words(ImageFile& file, uint64_t offset, uint64_t count,
                                 const Visit& visit) {
  constexpr uint64_t kWordBytes = sizeof(uint64_t);
  constexpr uint64_t kAtOnce = kMiB / kWordBytes;
  for (uint64_t first = 0; first < count; first += kAtOnce) {
    const uint64_t words = std::min(kAtOnce, count - first);
    TRY_ASSIGN(const ByteVector table,
               read_table(file, offset + first * kWordBytes, words * kWordBytes));
    for (uint64_t i = 0; i < words; ++i) visit(first + i, &table[i * kWordBytes]);
  }
  return {};
}

}  // namespace strata::image
