// The names of the operations of every API, for fault rules and profiles.
#pragma once

#include <vector>

#include "common/gateway/faults/fault_rule.h"

namespace strata::roof {

[[nodiscard]] std::vector<emulation::ApiNames> api_names();

}  // namespace strata::roof
