// Runs a search on several runners at once.
#pragma once

#include <vector>

#include "common/base/deadline.h"
#include "common/gateway/fault_test/search/comparison.h"
#include "common/gateway/fault_test/search/search.h"
#include "common/runtime/harness/output.h"
#include "strata/fault_test/runner_link.h"

namespace strata::app {

// Returns when the search is done or fails, or at an interrupt. Runners may still be busy then.
[[nodiscard]] Status coordinate_runs(fault_test::Search& search, fault_test::Comparison& comparison,
                                     std::vector<RunnerLink>& runners, Deadline budget,
                                     harness::Progress& progress);

}  // namespace strata::app
