// Repository: the snapshots on one backend. Bundles the chunk store, the claims and the threads
// that fetch chunks.
//
// Thread rule: from any thread.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "blockdev/volume/snapshot/chunk_fetcher.h"
#include "blockdev/volume/snapshot/repository/chunk_store.h"
#include "blockdev/volume/snapshot/repository/claims.h"
#include "common/base/mutex.h"
#include "common/runtime/worker/job_queue.h"

namespace strata::snapshot {

// Concurrent fetches per repository.
inline constexpr size_t kFetchThreads = 6;

// Fetches chunks from a ChunkStore. The destructor fails queued fetches with kClosed.
class FetchPool final : public ChunkFetcher {
 public:
  explicit FetchPool(repository::ChunkStore& store) : store_(store) {}
  ~FetchPool() override { stopping_ = true; }
  FetchPool(const FetchPool&) = delete;
  FetchPool& operator=(const FetchPool&) = delete;

  void fetch(const repository::ChunkId& id, Done done) override;

 private:
  [[nodiscard]] Result<ChunkBuffer> fetch_now(const repository::ChunkId& id);

  repository::ChunkStore& store_;
  std::atomic<bool> stopping_{false};
  worker::JobQueue queue_{"fetching chunks", kFetchThreads};
};

class Repository {
 public:
  Repository(std::string location, std::unique_ptr<repository::RepositoryBackend> backend,
             std::string server_id, const io::Clock& clock,
             std::shared_ptr<repository::ClaimSet> held = std::make_shared<repository::ClaimSet>())
      : name_(std::move(location)),
        store_(std::move(backend)),
        claims_(store_.backend(), std::move(server_id), clock, std::move(held)),
        fetcher_(store_) {}

  // The location, as recorded in a volume's files.
  [[nodiscard]] const std::string& name() const noexcept { return name_; }
  [[nodiscard]] repository::ChunkStore& store() noexcept { return store_; }
  [[nodiscard]] repository::Claims& claims() noexcept { return claims_; }
  [[nodiscard]] ChunkFetcher& fetcher() noexcept { return fetcher_; }
  // Chunks may have become garbage: the collecting worker looks at the repository soon.
  void flag_garbage() noexcept { garbage_.store(true); }
  [[nodiscard]] bool take_garbage_flag() noexcept { return garbage_.exchange(false); }

 private:
  const std::string name_;
  repository::ChunkStore store_;
  repository::Claims claims_;
  std::atomic<bool> garbage_{false};
  FetchPool fetcher_;
};

}  // namespace strata::snapshot
