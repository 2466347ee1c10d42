// The options that cannot work in a network with only loopback.
#pragma once

#include "strata/options/options.h"

namespace strata::app {

// kInvalidArgument names the first option that needs another network. A loopback address passes,
// since the user's command may start that server in the same network.
[[nodiscard]] Status check_isolated_options(const ServeOptions& options);

}  // namespace strata::app
