// The control API routes for cost estimates (docs/reference/cost.md).
//
//   GET  /v1/cost           traffic since the mark, plus one month of storage
//   GET  /v1/cost/traffic   traffic only; scans no bucket
//   POST /v1/cost/mark      resets the counters
#pragma once

#include <functional>

#include "common/gateway/control_route.h"
#include "common/gateway/cost/bill.h"

namespace strata::cost {

// Adds everything the server stores to `usage`. Runs on a pool thread.
using CollectUsage = std::function<Status(Usage& usage)>;

// The meter outlives the route.
[[nodiscard]] gateway::ControlRoute cost_route(Meter& meter, Prices prices,
                                               CollectUsage collect_usage);

}  // namespace strata::cost
