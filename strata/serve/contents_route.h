// The route by which fault-test learns what the server holds.
#pragma once

#include "common/gateway/router.h"
#include "strata/serve/services.h"

namespace strata::app {

// The arguments outlive the router's last call.
void add_contents_route(gateway::Router& router, Runtime& runtime, Services& services);

}  // namespace strata::app
