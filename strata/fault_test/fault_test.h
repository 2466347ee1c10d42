// A whole fault test, from its options to its exit status.
#pragma once

#include "strata/fault_test/fault_test_settings.h"
#include "strata/serve/serve.h"

namespace strata::app {

// The process must have one thread. server: the options of each job's server.
[[nodiscard]] ExitCode run_fault_test(const FaultTestArguments& arguments,
                                      const ServeArguments& server);

}  // namespace strata::app
