// Large bodies in a pool of their own.
//
// A body's id says which pool has it. So bodies from before there was a data pool stay where they
// are, and a gateway may learn of the pool late: at the latest when it meets such an id.
#pragma once

#include <memory>
#include <string>

#include "common/ceph/call.h"
#include "objstore/cluster/core.h"

namespace strata::cluster {

[[nodiscard]] ceph::Kept how_kept(const replica::BlobId& blob) noexcept;
[[nodiscard]] replica::BlobId for_data_pool(replica::BlobId blob) noexcept;

// Before the gateway joins: tells those who ask that it knows of data pools.
void answer_for_data_pool(Line& line);
// After it has joined; outside event loops. wanted: empty, or recorded if no data pool is yet.
// kConflict if another one is, or while a gateway of a version without data pools runs.
[[nodiscard]] Status settle_data_pool(Core& core, const std::string& wanted);
// Its name, or empty; from then on new bodies go there. Outside event loops.
[[nodiscard]] Result<std::string> find_data_pool(Core& core, ceph::PoolConnection& connection);
// Before any operation on the body's objects over that connection.
[[nodiscard]] async::Task<Status> reach_body(Core& core,
                                             std::shared_ptr<ceph::PoolConnection> connection,
                                             replica::BlobId blob);

}  // namespace strata::cluster
