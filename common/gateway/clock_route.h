// The control route of the movable clock. GET: {"now": ISO time, "offset_seconds": N}. POST with
// {"advance": "40d"} or {"advance": SECONDS}: the same, once everything has caught up.
#pragma once

#include <chrono>
#include <functional>

#include "common/gateway/control_route.h"
#include "common/runtime/io/movable_clock.h"

namespace strata::gateway {

// advance: fails, or moves the clock and returns once all work that became due is done. The clock
// outlives the route.
[[nodiscard]] ControlRoute clock_route(const io::MovableClock& clock,
                                       std::function<Status(std::chrono::seconds)> advance);

}  // namespace strata::gateway
