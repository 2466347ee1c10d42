// The bytes of a state's blobs as a stream: one blob after the other, then a checksum.
//
// Thread rule: any event loop; the callbacks run on the pool. Arguments outlive the task.
#pragma once

#include "common/runtime/async/blocking_pool.h"
#include "objstore/services/states/state_folder.h"

namespace strata::states {

[[nodiscard]] async::Task<Status> write_blobs(store::Store& store, async::BlockingPool& pool,
                                              std::span<const PlacedBlob> blobs,
                                              const WriteBytes& out);

// Stores a copy of each blob, and returns the copies. The folder lists each as loose before it is
// committed.
[[nodiscard]] async::Task<Result<std::vector<PlacedBlob>>> read_blobs(
    store::Store& store, async::BlockingPool& pool, StateFolder& folder,
    std::span<const PlacedBlob> blobs, const ReadBytes& in);

// Reads the first byte of each blob, to see that the store still has it.
[[nodiscard]] async::Task<Status> probe_blobs(store::Store& store,
                                              std::span<const PlacedBlob> blobs);

}  // namespace strata::states
