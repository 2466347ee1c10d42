// Control API routes for `strata move`, the migration to another store.
//
//   GET  /v1/move                        {"state", "to", "error", "rows", "bytes", ...}
//   POST /v1/move {"to": TARGET}         begins, or goes on
//   POST /v1/move {"action": "finish"}   or "cancel", whose response may have a "warning"
//
// Once it is finished the response has "options" and "files" that the new server needs, and the
// "volumes" that it has.
#pragma once

#include "common/runtime/worker/scheduler.h"
#include "strata/base/control_paths.h"
#include "strata/control/control_api.h"
#include "strata/move/move_target.h"

namespace strata::app {

[[nodiscard]] ControlRoute move_route(migration::MoveWorker& worker, const MoveDeps& deps,
                                      worker::Scheduler& scheduler);

}  // namespace strata::app
