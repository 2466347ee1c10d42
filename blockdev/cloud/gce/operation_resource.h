// An operation as Google shows it.
#pragma once

#include <chrono>
#include <nlohmann/json_fwd.hpp>

#include "blockdev/cloud/gce/gce_call.h"

namespace strata::cloud {

// As it is when it ends, or when the time is over.
[[nodiscard]] GceOperation awaited(const GceCall& call, GceOperation operation,
                                   std::chrono::seconds limit);
[[nodiscard]] nlohmann::json operation_json(const GceCall& call, const GceOperation& operation);

}  // namespace strata::cloud
