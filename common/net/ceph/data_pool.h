// A pool's data pool: where large bodies and the bytes of volumes go, perhaps erasure-coded. It is
// recorded in the pool itself, once and for good (docs/internals/ceph-format.md).
//
// Thread rule: any thread outside event loops; both functions wait for the cluster.
#pragma once

#include <string>

#include "common/net/ceph/cluster.h"

namespace strata::ceph {

// Keeps the objects of the store apart from what else is in a pool, such as volumes.
inline constexpr const char* kStoreNamespace = "strata";
// The record: an attribute of an object in that namespace.
inline constexpr const char* kDataPoolObject = "data-pool";
inline constexpr const char* kDataPoolAttribute = "name";

// Empty if the pool has none.
[[nodiscard]] Result<std::string> data_pool_of(Cluster& cluster, const std::string& pool);
// Sets the connection's data_handle, unless it has one.
[[nodiscard]] Status open_data_pool(PoolConnection& connection, const std::string& name);

}  // namespace strata::ceph
