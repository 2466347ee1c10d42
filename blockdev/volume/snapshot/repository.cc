// FetchPool: the threads that fetch chunks from a repository.
#include "blockdev/volume/snapshot/repository.h"

#include <utility>

namespace strata::snapshot {

void FetchPool::fetch(const repository::ChunkId& id, Done done) {
  const auto report = std::make_shared<Done>(std::move(done));
  const Status posted = queue_.post([this, id, report] { (*report)(fetch_now(id)); });
  if (!posted.ok()) (*report)(posted.error());
}

Result<ChunkBuffer> FetchPool::fetch_now(const repository::ChunkId& id) {
  if (stopping_) return Error(Code::kClosed, "the server stops");
  TRY_ASSIGN(ChunkBuffer buffer, ChunkBuffer::create());
  TRY(store_.get_chunk(id, buffer.bytes()));
  return buffer;
}

}  // namespace strata::snapshot
