// Records the storage class that a request read or wrote, for cost estimates.
#pragma once

#include "common/gateway/protocol.h"

namespace strata::wire {

// Uses the response headers of a read and the request headers of a write. Call on the request's
// loop.
void record_storage_use(const front::Request& request, const front::Response& response) noexcept;

}  // namespace strata::wire
