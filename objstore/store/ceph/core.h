// Core: the state shared by the components of a ClusterStore. It outlives them.
#pragma once

#include <algorithm>
#include <atomic>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "common/base/buffer_pool.h"
#include "common/base/memory_account.h"
#include "common/base/mutex.h"
#include "common/net/ceph/cluster.h"
#include "common/runtime/async/blocking_pool.h"
#include "common/runtime/async/loop_thread.h"
#include "common/runtime/io/clock.h"
#include "objstore/store/background.h"
#include "objstore/store/ceph/blob_id_allocator.h"
#include "objstore/store/ceph/ceph_coordinator.h"
#include "objstore/store/ceph/read_tracker.h"
#include "objstore/store/ceph/shards.h"
#include "objstore/store/store.h"

namespace strata::ceph_store {

// Blobs up to this size are stored inline, in their row's shard. Ceph warns of more than 200,000
// entries or 1 GiB in the omap of an object.
inline constexpr uint64_t kSmallBytesMax = 4 * kKiB;
inline constexpr uint64_t kStripeBytes = 4 * kMiB;  // one object of a larger body
inline constexpr uint64_t kBlockBytes = 64 * kKiB;  // has a checksum of its own
inline constexpr uint64_t kPieceBytes = kMiB;       // is read at once

// Caches small blobs that were fetched with their rows, for the read that usually follows.
class SmallBodyCache {
 public:
  void put(const store::BlobId& blob, std::string bytes) {
    const MutexLock lock(mutex_);
    if (!bodies_.emplace(blob, std::move(bytes)).second) return;
    order_.push_back(blob);
    if (order_.size() <= kBodiesMax) return;
    bodies_.erase(order_.front());
    order_.pop_front();
  }
  [[nodiscard]] std::optional<std::string> take(const store::BlobId& blob) {
    const MutexLock lock(mutex_);
    const auto found = bodies_.find(blob);
    if (found == bodies_.end()) return std::nullopt;
    std::string bytes = std::move(found->second);
    bodies_.erase(found);
    std::erase(order_, blob);
    return bytes;
  }

 private:
  static constexpr size_t kBodiesMax = 256;
  Mutex mutex_;
  std::map<store::BlobId, std::string> bodies_ GUARDED_BY(mutex_);
  std::deque<store::BlobId> order_ GUARDED_BY(mutex_);
};

// Thread rule: any thread, but for members that have a rule of their own.
struct Core {
  Core(std::unique_ptr<ceph::Pool> the_pool, async::BlockingPool& blocking_pool,
       std::unique_ptr<async::LoopThread> the_thread, const io::Clock& the_clock,
       MemoryAccount* account);

  // kClosed while this process is fenced (CephCoordinator::serves).
  [[nodiscard]] Status check_serves() const;

  // Strictly increasing on this server, and based on the wall clock so that peers' values are
  // close.
  [[nodiscard]] uint64_t next_sequence() noexcept {
    const auto now = static_cast<uint64_t>(
        std::chrono::duration_cast<std::chrono::microseconds>(clock.wall_now().time_since_epoch())
            .count());
    uint64_t last = last_sequence.load(std::memory_order_relaxed);
    uint64_t next = 0;
    do {
      next = std::max(last + 1, now);
    } while (!last_sequence.compare_exchange_weak(last, next, std::memory_order_relaxed));
    return next;
  }

  // Runs the task in the background on the store's event loop. Only shutdown waits for it.
  void run_later(std::function<async::Task<void>()> task);
  // Runs the task on the store's event loop and waits for it. Do not call it on an event loop.
  [[nodiscard]] Status run(async::Task<Status> task);

  const std::unique_ptr<ceph::Pool> pool;
  const std::unique_ptr<async::LoopThread> thread;
  const io::Clock& clock;
  MemoryAccount* const memory;  // or null
  std::atomic<uint64_t> last_sequence{0};
  Shards shards;
  ReadTracker readers;
  SmallBodyCache small_bodies;
  BufferPool pieces{kPieceBytes, 16};
  std::atomic<uint64_t> corrupt_found{0};
  std::atomic<bool> full{false};  // the cluster takes no new data into the pool or its data pool
  std::atomic<bool> has_data_pool{false};  // as far as this server knows
  async::BlockingPool& blocking;
  store::Background background;
  CephCoordinator coordinator;
  BlobIdAllocator names;
};

// Opens the pool over a new connection, configured by the cluster's own files.
[[nodiscard]] Result<std::unique_ptr<ceph::Pool>> open_pool(const std::string& name);

[[nodiscard]] std::string stripe_object(const store::BlobId& blob, uint64_t number);
// Removes the stripe objects [first, last) of a large blob. Returns how many existed.
[[nodiscard]] async::Task<Result<uint64_t>> remove_stripes(Core& core, store::BlobId blob,
                                                           uint64_t first, uint64_t last);

}  // namespace strata::ceph_store
