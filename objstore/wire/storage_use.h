// Records the storage class that a request read or wrote, for cost estimates.
#pragma once

#include "common/front/dialect.h"

namespace strata::wire {

// Uses the response headers of a read and the request headers of a write. Call on the request's
// loop.
void note_storage_use(const front::Request& request, const front::Answer& answer) noexcept;

}  // namespace strata::wire
