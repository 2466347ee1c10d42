// The optional data pool: a second Ceph pool that holds the large blobs.
//
// A body's id says which pool has it. So bodies from before there was a data pool stay where they
// are, and a server may learn of the pool late: at the latest when it meets such an id.
#pragma once

#include <memory>
#include <string>

#include "common/net/ceph/call.h"
#include "objstore/store/ceph/core.h"

namespace strata::ceph_store {

[[nodiscard]] ceph::ObjectKind how_kept(const store::BlobId& blob) noexcept;
[[nodiscard]] store::BlobId for_data_pool(store::BlobId blob) noexcept;

// Call before joining. Makes this server tell its peers that it supports data pools.
void announce_data_pool_support(CephCoordinator& coordinator);
// Records `wanted` as the data pool, unless it is empty. kConflict if a different one is recorded,
// or while a server without data pool support runs. Call after joining, outside event loops.
[[nodiscard]] Status configure_data_pool(Core& core, const std::string& wanted);
// Returns the data pool's name, or empty; from then on new bodies go there. Outside event loops.
[[nodiscard]] Result<std::string> find_data_pool(Core& core, ceph::PoolConnection& connection);
// Call before any operation on the blob's objects over that connection.
[[nodiscard]] async::Task<Status> open_body_pool(Core& core,
                                                 std::shared_ptr<ceph::PoolConnection> connection,
                                                 store::BlobId blob);

}  // namespace strata::ceph_store
