// Estimates a request's memory use, excluding object data, which is accounted for as it streams.
#pragma once

#include <cstdint>

#include "objstore/api/s3/call/operations.h"

namespace strata::s3 {

// The memory for a request document and its parsed form, or for a listing's records and response.
// Estimated from the request's head; 0 for most requests.
[[nodiscard]] uint64_t memory_needed(const OperationInfo& operation,
                                     const VerifiedRequest& request) noexcept;

}  // namespace strata::s3
