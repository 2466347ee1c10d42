// Serves the routes of `strata move`, the migration to another store.
#pragma once

#include "common/gateway/router.h"
#include "common/runtime/worker/scheduler.h"
#include "strata/move/move_target.h"

namespace strata::app {

void add_move_routes(gateway::Router& router, migration::MoveWorker& worker, const MoveDeps& deps,
                     worker::Scheduler& scheduler);

}  // namespace strata::app
