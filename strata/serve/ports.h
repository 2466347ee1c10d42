// Checks that the configured ports are free, before anything is opened.
#pragma once

#include "common/base/result.h"
#include "strata/options/options.h"

namespace strata::app {

// Names every address that cannot be listened on, each with its option. If other servers hold all
// the taken ports only by default, they yield them.
[[nodiscard]] Status check_ports(const ServeOptions& options);

}  // namespace strata::app
