// Connects `strata move` to the object server and the block server.
#pragma once

#include "strata/control/control_api.h"
#include "strata/serve/services.h"

namespace strata::app {

// Creates Services::move and its route. Call it after the start's own writes to the store, and
// before any request is served.
[[nodiscard]] Status open_move(Runtime& runtime, Services& services, ControlApi& control);

}  // namespace strata::app
