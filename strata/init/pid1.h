// Acts as PID 1 in a container, which has no default signal handlers and inherits all orphans.
#pragma once

#include <optional>

namespace strata::app {

// As PID 1: forks, forwards signals, reaps children, and returns the child's exit status for main.
// Returns nothing in the child and in any other process. Called before the first thread starts.
[[nodiscard]] std::optional<int> run_as_pid1();

}  // namespace strata::app
