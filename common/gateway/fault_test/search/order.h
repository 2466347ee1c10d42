// The order of a plan's faults. Wherever a budget ends it, the runs so far were well spent.
#pragma once

#include <vector>

#include "common/gateway/fault_test/search/plan.h"

namespace strata::fault_test {

// First every kind and every operation gets a turn. Then the pairs of kind and operation take
// turns, and kinds that seldom find a bug get fewer. Of each kind that costs waiting, one fault
// comes early, unless it could use up much of `time`, and the rest last. The faults of one pair
// keep their order.
[[nodiscard]] std::vector<PlannedFault> order_faults(std::vector<PlannedFault> faults,
                                                     std::optional<std::chrono::milliseconds> time);

}  // namespace strata::fault_test
