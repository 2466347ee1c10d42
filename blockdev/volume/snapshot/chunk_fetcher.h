// ChunkFetcher: the interface for fetching chunks from a repository asynchronously, so that a slow
// backend delays only the requests that need those chunks.
//
// Thread rule: fetch from any thread.
#pragma once

#include <functional>
#include <memory>

#include "blockdev/volume/snapshot/blocking_io.h"
#include "blockdev/volume/snapshot/repository/chunk.h"
#include "common/base/result.h"

namespace strata::snapshot {

class ChunkFetcher {
 public:
  // Called once, on a thread of the fetcher's or inside fetch. The bytes have been verified.
  using Done = std::function<void(Result<ChunkBuffer>)>;
  virtual ~ChunkFetcher() = default;
  virtual void fetch(const repository::ChunkId& id, Done done) = 0;
};

}  // namespace strata::snapshot
