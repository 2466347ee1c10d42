// The operations of every API, for fault rules, profiles and `strata operations`.
#pragma once

#include "common/gateway/api.h"

namespace strata::app {

[[nodiscard]] gateway::OperationList all_operations();

}  // namespace strata::app
