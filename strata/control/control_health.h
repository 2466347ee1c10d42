// Readiness on the control socket, for `strata health`.
//
//   GET /v1/health   {"ready": true, "state": "ready", "drives_away": [], "volumes_failed": []}
//
// When not ready, `state` has the reason. drives_away: a line for each drive that is not in use.
// volumes_failed: a line for each volume that is not ok; the server is ready all the same.
#pragma once

#include <functional>

#include "strata/base/control_paths.h"
#include "strata/control/admin_api.h"
#include "strata/control/control_api.h"

namespace strata::app {

[[nodiscard]] ControlRoute health_route(std::function<Readiness()> readiness);

}  // namespace strata::app
