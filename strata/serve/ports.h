// Whether the ports that were asked for are free, found out before anything is opened.
#pragma once

#include "common/base/result.h"
#include "strata/options/options.h"

namespace strata::roof {

// Names every address that cannot be listened on, each with its option. If all that are taken are
// only other servers' defaults, those give them up.
[[nodiscard]] Status check_ports(const ServeOptions& options);

}  // namespace strata::roof
