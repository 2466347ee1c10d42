// Chooses a few of many similar requests. It needs no pattern in their names.
#pragma once

#include <set>
#include <span>

#include "common/gateway/fault_test/messages.h"

namespace strata::fault_test {

// Up to so many requests of one operation are all tried.
inline constexpr size_t kWholeOperationMax = 24;

// Returns those of the candidates that others stand for. Of each operation with too many, the
// sample has the first two, the last two, and one for each bucket, folder, extension, response and
// use of a key. The candidates are lines of the trace, in its order.
[[nodiscard]] std::set<const TraceLine*> outside_sample(
    std::span<const TraceLine* const> candidates, const Trace& trace);

}  // namespace strata::fault_test
