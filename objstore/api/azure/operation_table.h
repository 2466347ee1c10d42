// The table of Azure Blob and Data Lake operations and their handlers.
#pragma once

#include <span>

#include "common/net/http/message.h"
#include "objstore/api/azure/call/operation.h"

namespace strata::azure {

[[nodiscard]] std::span<const OperationInfo> operations() noexcept;

// FeatureNotSupported for a condition or protective setting that the operation would not apply.
[[nodiscard]] Status check_nothing_dropped(const OperationInfo& row, const http::Headers& headers);

}  // namespace strata::azure
