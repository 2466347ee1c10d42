// Work on many chunks by several threads, while a claim on them is kept up (chunks/claims.h).
#pragma once

#include <cstddef>
#include <functional>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::snapshot {

// A place far away is waited for most of the time.
inline constexpr size_t kCrewThreads = 4;

// What one thread does with one item; buffer: a chunk's, its own.
using ChunkWork = std::function<Status(size_t item, MutableBytes buffer)>;

// Does the items from 0 to count - 1, each once; returns when all threads have ended. The first
// error ends the rest. make_work: called once on each thread. renew: called every kClaimRenewal.
[[nodiscard]] Status run_chunk_crew(size_t count,
                                    const std::function<Result<ChunkWork>()>& make_work,
                                    const std::function<Status()>& renew,
                                    size_t threads = kCrewThreads);

}  // namespace strata::snapshot
