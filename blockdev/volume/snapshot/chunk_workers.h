// Processes chunks on several threads while renewing the claim on them
// (blockdev/volume/snapshot/repository/claims.h).
#pragma once

#include <cstddef>
#include <functional>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::snapshot {

// With a remote backend the threads mostly wait.
inline constexpr size_t kChunkWorkerThreads = 4;

// Processes one item. buffer: chunk-sized, private to the thread.
using ChunkWork = std::function<Status(size_t item, MutableBytes buffer)>;

// Does the items from 0 to count - 1, each once; returns when all threads have ended. The first
// error ends the rest. make_work: called once on each thread. renew: called every kClaimRenewal.
[[nodiscard]] Status run_chunk_workers(size_t count,
                                       const std::function<Result<ChunkWork>()>& make_work,
                                       const std::function<Status()>& renew,
                                       size_t threads = kChunkWorkerThreads);

}  // namespace strata::snapshot
