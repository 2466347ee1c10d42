// --isolate: a network with only loopback, for this process and all that it starts.
//
// Thread rule: the process has one thread.
#pragma once

#include "common/base/result.h"

namespace strata::app {

inline constexpr const char* kIsolateHelp =
    "Run everything in a network of its own that has only loopback";

// Moves this process into a new network namespace. Without the right to make one, it first enters a
// user namespace in which the user and group keep their ids. After an error, which says what to do,
// the process may be in either network and must run no command.
[[nodiscard]] Status enter_own_network();

}  // namespace strata::app
