// The calls by which suites restart LocalStack, and empty and refill fake-gcs-server.
#pragma once

#include <functional>

#include "common/gateway/router.h"
#include "strata/serve/server_reset.h"

namespace strata::app {

// The references outlive the last call. announce_ready: called after each restart.
void add_emulator_routes(gateway::Router& router, Runtime& runtime, ServerReset& reset,
                         const TestingMark& testing, std::function<void()> announce_ready);

}  // namespace strata::app
