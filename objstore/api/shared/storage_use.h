// Records the storage class that a request read or wrote, for cost estimates.
#pragma once

#include "common/gateway/protocol.h"

namespace strata::api {

// Uses the response headers of a read and the request headers of a write. Call on the request's
// loop.
void record_storage_use(const gateway::Request& request,
                        const gateway::Response& response) noexcept;

}  // namespace strata::api
