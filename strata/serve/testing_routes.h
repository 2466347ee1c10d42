// Connects faults, profiles, the request journal, the cost meter and the clock to the control API.
#pragma once

#include "common/gateway/router.h"
#include "strata/serve/services.h"
#include "strata/serve/testing_mark.h"

namespace strata::app {

// Fails if the file of --prices cannot be read.
[[nodiscard]] Status add_testing_routes(gateway::Router& router, Runtime& runtime,
                                        Services& services, const TestingMark& testing);

}  // namespace strata::app
