// The server's side of `strata env`, `strata exec` and `strata stop`.
#pragma once

#include "strata/serve/server.h"

namespace strata::app {

// `runtime` and `server` must outlive the router.
void add_launcher_routes(gateway::Router& router, Runtime& runtime, const Server& server);

}  // namespace strata::app
