// Sets up the delivery of bucket events: their payload formats, targets and dispatcher.
#pragma once

#include "objstore/services/events/dispatcher.h"
#include "strata/control/control_api.h"
#include "strata/serve/services.h"

namespace strata::app {

// Call it after Services::open_queues, and before the APIs are opened. The dispatcher is not
// started.
[[nodiscard]] Result<std::unique_ptr<events::Dispatcher>> open_events(Runtime& runtime,
                                                                      Services& services,
                                                                      ControlApi& control);

}  // namespace strata::app
