// SIMD scanning of text: finds the longest prefix whose bytes pass a test, 16 bytes at a time.
//
// Thread rule: pure functions.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace strata {

// Operators work on each of the bytes; a comparison gives all ones where it holds.
using SixteenBytes = unsigned char __attribute__((vector_size(16)));

// Both bounds are inclusive.
[[nodiscard]] inline auto in_range(SixteenBytes bytes, unsigned char first,
                                   unsigned char last) noexcept {
  return bytes - first <= static_cast<unsigned char>(last - first);
}

// The first sixteen bytes; zeroes where the text has fewer. A short one is put together in
// registers: to read back what memcpy has written in pieces stalls the processor.
[[nodiscard]] inline SixteenBytes front_bytes(std::string_view text) noexcept {
  static_assert(std::endian::native == std::endian::little);
  using Halves = uint64_t __attribute__((vector_size(16)));
  const size_t size = text.size();
  const auto load = [text]<typename Word>(Word word, size_t at) {
    std::memcpy(&word, text.data() + at, sizeof word);
    return word;
  };
  if (size >= 16) return load(SixteenBytes{}, 0);
  uint64_t low = 0;
  uint64_t high = 0;
  if (size > 8) {
    low = load(uint64_t{}, 0);
    high = load(uint64_t{}, size - 8) >> (8 * (16 - size));
  } else if (size >= 4) {
    low = load(uint32_t{}, 0) | uint64_t{load(uint32_t{}, size - 4)} << (8 * (size - 4));
  } else {
    for (size_t i = 0; i < size; ++i) low |= uint64_t{load(uint8_t{}, i)} << (8 * i);
  }
  return std::bit_cast<SixteenBytes>(Halves{low, high});
}

// The number of bytes before the first for which test(SixteenBytes) does not hold.
template <typename Test>
[[nodiscard]] inline size_t run_length(std::string_view text, Test test) noexcept {
  constexpr size_t kStep = sizeof(SixteenBytes);
  const auto passing = [&test](SixteenBytes bytes) -> size_t {
    const auto failed = std::bit_cast<std::array<uint64_t, 2>>(~test(bytes));
    if ((failed[0] | failed[1]) == 0) return kStep;
    return failed[0] != 0 ? std::countr_zero(failed[0]) / 8 : 8 + std::countr_zero(failed[1]) / 8;
  };
  if (text.size() < kStep) return std::min(passing(front_bytes(text)), text.size());
  // The last step overlaps the one before it.
  const size_t last = text.size() - kStep;
  for (size_t at = 0;; at = std::min(at + kStep, last)) {
    const size_t passed = passing(front_bytes({text.data() + at, kStep}));
    if (passed < kStep || at == last) return at + passed;
  }
}

template <typename Test>
[[nodiscard]] inline bool all_bytes(std::string_view text, Test test) noexcept {
  return run_length(text, test) == text.size();
}

}  // namespace strata
