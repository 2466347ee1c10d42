// The routing table: every S3 operation, the request that selects it and the function that runs it.
//
// Requests are routed by this table alone. It is the source of
// docs/reference/supported-operations.md.
// Source: Amazon S3 API reference, "Actions", Amazon S3.
#pragma once

#include <span>

#include "objstore/api/s3/request/operation.h"

namespace strata::s3 {

// More specific rows come before less specific ones.
[[nodiscard]] std::span<const OperationInfo> operations() noexcept;
// Recognized before the table is consulted.
inline constexpr gateway::Operation kPreflightRow{"OptionsObject", gateway::presets::kGetsSetting};

}  // namespace strata::s3
