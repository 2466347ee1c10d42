// Customer-provided keys: x-ms-encryption-key and its hash.
#pragma once

#include <optional>

#include "objstore/api/azure/call/call.h"

namespace strata::azure {

// The request's key, or nullopt. Fails with InvalidHeaderValue.
[[nodiscard]] Result<std::optional<encryption::CustomerKey>> customer_key_of(const Call& call);

// The same for the key of a copy's source.
[[nodiscard]] Result<std::optional<encryption::CustomerKey>> source_key_of(const Call& call);
// Reading or changing the properties of a blob that has a customer key requires that key. Sending a
// key for any other blob is an error.
[[nodiscard]] Status check_customer_key(const Call& call, const object::ObjectInfo& info);

}  // namespace strata::azure
