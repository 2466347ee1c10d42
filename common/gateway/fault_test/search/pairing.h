// Pairs the changes or lines of a run with those of good runs, as exactly as the good runs agree.
#pragma once

#include <string>
#include <vector>

namespace strata::fault_test {

// Descriptions of one thing, from the exact to the vaguest. After the first, * stands for a word.
// All things of one pairing have equally many.
using Forms = std::vector<std::string>;

// The numbers are indexes into a run's things.
struct Pairing {
  struct Expected {
    size_t index = 0;  // in the first good run
    size_t level = 0;  // the first form that all good runs have equally often
    bool found = false;
  };
  std::vector<Expected> expected;
  std::vector<size_t> extra;                  // in the run
  std::vector<std::vector<size_t>> unstable;  // for each good run: they agree in no form
};

// There is at least one good run.
[[nodiscard]] Pairing pair_up(const std::vector<const std::vector<Forms>*>& good,
                              const std::vector<Forms>& run);

}  // namespace strata::fault_test
