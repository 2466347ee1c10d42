// Repository: the snapshots on one backend. Bundles the chunk store, the claims and the threads
// that fetch chunks.
//
// Thread rule: from any thread.
#pragma once

#include <algorithm>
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
inline constexpr size_t kSmallRepositorySnapshots = 100;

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
             std::shared_ptr<repository::ClaimSet> held = std::make_shared<repository::ClaimSet>(),
             io::WallTime started = {})
      : name_(std::move(location)),
        store_(std::move(backend)),
        claims_(store_.backend(), std::move(server_id), clock, std::move(held), started),
        fetcher_(store_) {}

  // The location, as recorded in a volume's files.
  [[nodiscard]] const std::string& name() const noexcept { return name_; }
  [[nodiscard]] repository::ChunkStore& store() noexcept { return store_; }
  [[nodiscard]] repository::Claims& claims() noexcept { return claims_; }
  [[nodiscard]] ChunkFetcher& fetcher() noexcept { return fetcher_; }
  // A collection reads every manifest. So in a large repository it is due only once there may be a
  // chunk of garbage for each; in a small one, after any.
  [[nodiscard]] bool is_large() { return store_.known_count() > kSmallRepositorySnapshots; }
  static constexpr uint64_t kUnknownGarbage = repository::kSnapshotsMax;
  void flag_garbage(uint64_t chunks = kUnknownGarbage) noexcept {
    garbage_ += std::max<uint64_t>(chunks, 1);
  }
  // Whether a collection is due. If so, the count begins again.
  [[nodiscard]] bool take_garbage_flag() {
    return (!is_large() || garbage_ >= store_.known_count()) && garbage_.exchange(0) != 0;
  }

 private:
  const std::string name_;
  repository::ChunkStore store_;
  repository::Claims claims_;
  std::atomic<uint64_t> garbage_{0};  // chunks
  FetchPool fetcher_;
};

}  // namespace strata::snapshot
