// The console's routes for `strata compare`:
//
//   GET    /console/compare                       how the run goes, and the reports there are
//   POST   /console/compare  {"quick": true}      starts one
//   DELETE /console/compare                       stops it
//   GET    /console/compare/reports/ID/[FILE]     a file of a run; the report itself without FILE
#pragma once

#include "common/gateway/protocol.h"
#include "common/runtime/async/blocking_pool.h"
#include "strata/console/comparison.h"

namespace strata::app {

inline constexpr std::string_view kComparePath = "/console/compare";

// All outlive the task.
[[nodiscard]] gateway::ResponseTask handle_comparison(const gateway::Request& request,
                                                      Comparison& comparison,
                                                      async::BlockingPool& pool);

}  // namespace strata::app
