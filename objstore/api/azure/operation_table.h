// The table of Azure Blob and Data Lake operations and their handlers.
#pragma once

#include <span>

#include "common/net/http/message.h"
#include "objstore/api/azure/call/operation.h"

namespace strata::azure {

[[nodiscard]] std::span<const OperationInfo> operations() noexcept;
// Recognized before the table is consulted.
inline constexpr gateway::Operation kPreflightRow{"Preflight Blob Request",
                                                  gateway::presets::kGetsSetting};
inline constexpr gateway::Operation kBatchRow{
    "Blob Batch", gateway::presets::kRunsBatch.priced(gateway::PriceClass::kDescribe)};

// FeatureNotSupported for a condition or protective setting that the operation would not apply.
[[nodiscard]] Status check_nothing_dropped(const OperationInfo& row, const http::Headers& headers);

}  // namespace strata::azure
