// The table of GCS JSON and XML API operations and their handlers.
#pragma once

#include <span>

#include "objstore/api/gcs/call/operation.h"

namespace strata::gcs {

[[nodiscard]] std::span<const OperationInfo> operations() noexcept;
// Recognized before the table is consulted.
inline constexpr gateway::Operation kPreflightRow{"preflight", gateway::presets::kGetsSetting};
inline constexpr gateway::Operation kBatchRow{"batch", gateway::presets::kRunsBatch};

}  // namespace strata::gcs
