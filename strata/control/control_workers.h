// Control API routes for background workers.
//
//   GET  /v1/workers        {"workers": [worker ...]}
//   GET  /v1/workers/NAME   the worker
//   POST /v1/workers/NAME   {"action": "start" | "pause" | "resume"}
//                           {"action": "rate", "rate": 1048576}, bytes a second, 0: no limit;
//                           without "rate": the default again. Returns the worker.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "common/runtime/worker/scheduler.h"
#include "strata/base/control_paths.h"
#include "strata/control/control_api.h"

namespace strata::app {

// The scheduler outlives the route.
[[nodiscard]] ControlRoute workers_route(worker::Scheduler& scheduler);

// Members: name, purpose, state, rate, rate_is_default, bytes, failures, reason, next_ms (null
// while it steps or is paused) and progress: {done, total, unit, findings, pass_started_ms,
// pass_finished_ms, note}.
[[nodiscard]] nlohmann::json worker_json(const worker::WorkerStatus& status);

}  // namespace strata::app
