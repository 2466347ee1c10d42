// The steps of a server's start that connect its services to the control API and the metrics. The
// arguments outlive what is added there.
#pragma once

#include "common/gateway/router.h"
#include "objstore/services/events/dispatcher.h"
#include "strata/control/control_api.h"
#include "strata/serve/services.h"
#include "strata/serve/testing_mark.h"

namespace strata::app {

// The routes for volumes, drives, accounts, keys and buckets.
void mount_control_routes(Runtime& runtime, Services& services, ControlApi& control);

// Faults, profiles, the request journal, the cost meter and the clock.
// Fails if the file of --prices cannot be read.
[[nodiscard]] Status add_testing_routes(gateway::Router& router, Runtime& runtime,
                                        Services& services, const TestingMark& testing);

// The leniency and the clock of a moto suite.
void add_moto_route(gateway::Router& router, Runtime& runtime, Services& services,
                    const TestingMark& testing);

// Bucket events: their payload formats, targets and dispatcher.
// Call it after Services::open_queues, and before the APIs are opened. The dispatcher is not
// started.
[[nodiscard]] Result<std::unique_ptr<events::Dispatcher>> open_events(Runtime& runtime,
                                                                      Services& services,
                                                                      ControlApi& control);

// Creates Services::move and its route. Call it after the start's own writes to the store, and
// before any request is served.
[[nodiscard]] Status open_move(Runtime& runtime, Services& services, ControlApi& control);

// For memory, the store, its drives and the workers.
// The gauges read from both arguments whenever metrics are requested.
void add_gauges(Runtime& runtime, Services& services);

}  // namespace strata::app
