// The lines that launchers of other emulators wait for, on the streams where they look.
#pragma once

#include "strata/options/options.h"
#include "strata/serve/listeners.h"

namespace strata::app {

// Those of LocalStack, Azurite or fake-gcs-server, if the server stands in for one of them.
void print_ready_lines(const ServeOptions& options, const Listeners& listeners);

}  // namespace strata::app
