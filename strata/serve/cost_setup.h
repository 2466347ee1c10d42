// Connects the request journal and the cost meter to the control API.
#pragma once

#include "strata/control/control_api.h"
#include "strata/serve/services.h"

namespace strata::app {

// Fails if the file of --prices cannot be read.
[[nodiscard]] Status mount_journal_and_cost(Runtime& runtime, Services& services,
                                            ControlApi& control);

}  // namespace strata::app
