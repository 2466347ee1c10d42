// Tries every history of a shape within a budget, breadth first, so that the shortest failure is
// found. After each history come a kill and a start with every subset of the drives.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tests/protocol/run.h"

namespace strata::protocol_model {

struct Findings {
  size_t states = 0;
  size_t runs = 0;
  std::string violation;  // the promise that is broken and the history, a line an event; or empty
  std::vector<std::string> samples;
};

// `samples` histories are drawn from those that can be repeated from outside: their only faults
// are kills before the write of an identity. A line is "ACTION DISKS OUTCOME", and the outcome is
// "done", "refused", or "killed N" after N identities. Each ends with a kill, a start with all
// drives, and "serves WRITES done" if that is not refused. Then only such histories are tried, and
// without the starts after them.
[[nodiscard]] Findings search(const Shape& shape, Budget budget, size_t samples = 0,
                              uint64_t seed = 1);

}  // namespace strata::protocol_model
