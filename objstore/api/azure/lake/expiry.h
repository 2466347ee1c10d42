// The time at which a Data Lake file is deleted. expiry_worker.h deletes it.
#pragma once

#include "objstore/api/azure/call/blob_state.h"
#include "objstore/api/azure/call/call.h"

namespace strata::azure {

// Makes the worker look through the call's container from now on. Call it before a file with an
// expiry time gets there.
[[nodiscard]] async::Task<Status> watch_expiry(const Call& call);

// If the request has x-ms-expiry-time: authorizes the deletion, and calls watch_expiry().
[[nodiscard]] async::Task<Status> prepare_expiry(const Call& call);
// Applies x-ms-expiry-option and -time. InvalidHeaderValue for a directory or a time in the past.
[[nodiscard]] Status apply_expiry_headers(const Call& call, BlobState& state);

}  // namespace strata::azure
