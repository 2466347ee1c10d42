// Waits for a Compute Engine operation, and renders it as JSON.
#pragma once

#include <chrono>
#include <nlohmann/json_fwd.hpp>

#include "blockdev/api/gce/gce_call.h"

namespace strata::cloud {

// Returns the operation when it ends, or when the time limit is reached.
[[nodiscard]] GceOperation awaited(const GceCall& call, GceOperation operation,
                                   std::chrono::seconds limit);
[[nodiscard]] nlohmann::json operation_json(const GceCall& call, const GceOperation& operation);

}  // namespace strata::cloud
