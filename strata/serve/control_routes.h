// Mounts the control API's routes for volumes, drives, accounts, keys, buckets, faults and the
// clock.
#pragma once

#include "strata/control/control_api.h"
#include "strata/serve/services.h"

namespace strata::app {

// The first three arguments outlive the handler.
void mount_control_routes(Runtime& runtime, Services& services, ControlApi& control);

}  // namespace strata::app
