// Orders the moments of a workload so that the rare ones come first. Bugs hide there: in the one
// rotation of a log among a thousand commits.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace strata::crash_test {

// Replaces each word that has a digit by '#', so that numbered files look alike.
[[nodiscard]] std::string without_numbers(std::string_view text);

// Two hashes of a moment. Random file names make each `fine` one unique; `coarse` ignores names.
struct Likeness {
  uint64_t fine = 0;
  uint64_t coarse = 0;
  bool suspect = false;  // comes before others that are as rare, and more often
};

// The indices of all moments: one of each sort, the smallest sorts first, then a second of each.
[[nodiscard]] std::vector<size_t> rarest_first(std::span<const Likeness> moments, uint64_t seed);

}  // namespace strata::crash_test
