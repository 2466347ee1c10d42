// Sequences: the numbers of changes. A sequence has an epoch in its high bits, and a counter. An
// epoch is the number of the generation in which a server began to take writes, so no sequence is
// given out twice, even when a drive returns with changes that no other has seen.
#pragma once

#include <cstdint>

namespace strata::store::local {

inline constexpr uint32_t kCounterBits = 40;

[[nodiscard]] constexpr uint64_t epoch_of(uint64_t sequence) noexcept {
  return sequence >> kCounterBits;
}
[[nodiscard]] constexpr uint64_t epoch_start(uint64_t epoch) noexcept {
  return epoch << kCounterBits;
}

}  // namespace strata::store::local
