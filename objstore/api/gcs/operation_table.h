// The table of GCS JSON and XML API operations and their handlers.
#pragma once

#include <span>

#include "objstore/api/gcs/call/operation.h"

namespace strata::gcs {

[[nodiscard]] std::span<const OperationInfo> operations() noexcept;

}  // namespace strata::gcs
