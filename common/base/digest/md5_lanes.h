// MD5 of several texts at once, one in each lane of a vector register.
//
// One MD5 is a chain of steps that each wait for the one before, which leaves most of a core idle.
// Eight chains side by side take little longer than one.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace strata::digest {

inline constexpr size_t kMd5Lanes = 8;
inline constexpr size_t kMd5BlockBytes = 64;

// The words A, B, C and D of each lane.
using Md5LaneStates = std::array<std::array<uint32_t, kMd5Lanes>, 4>;
using Md5LaneTexts = std::array<const std::byte*, kMd5Lanes>;

// Advances the first `lanes` lanes over the next `blocks` blocks of their texts. The other lanes
// need readable input too, and their states become garbage.
void md5_lanes(Md5LaneStates& states, const Md5LaneTexts& texts, size_t lanes,
               size_t blocks) noexcept;

}  // namespace strata::digest
