// The server's Prometheus gauges for memory, the store, its drives and the workers.
#pragma once

#include "strata/serve/services.h"

namespace strata::app {

// The gauges read from both arguments whenever metrics are requested.
void add_gauges(Runtime& runtime, Services& services);

}  // namespace strata::app
