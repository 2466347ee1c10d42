// The names of the operations of every API, for fault rules and profiles.
#pragma once

#include <vector>

#include "common/gateway/faults/fault_rule.h"

namespace strata::app {

[[nodiscard]] std::vector<faults::ApiNames> api_names();

}  // namespace strata::app
