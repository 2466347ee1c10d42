// VolatileCache: simulates a disk's write cache, whose contents a power cut loses.
//
// Every write goes to the disk at once. The cache is an undo log: it keeps the range's old contents
// until a flush covers the write or newer writes evict it; a cut restores them. So reads, snapshots
// and shutdown do not involve the cache, and it never reads a request's data.
//
// Invariants
//   1. Overlapping writes take turns, each from reading the old bytes to completion. So the order
//      of `writes_` is, for every byte, the order in which the disk got them.
//   2. Only the oldest writes leave `writes_`, so an undo never overwrites a write that has left.
//   3. Whether a request succeeds is decided under the mutex, with the power on.
//
// Thread rule: any thread; cut() blocks. cache_queue.h is the part on a ring's thread.
#pragma once

#include <atomic>
#include <condition_variable>
#include <list>
#include <memory>

#include "blockdev/device/layers/cache_undo.h"
#include "blockdev/device/layers/power_switch.h"
#include "common/base/mutex.h"

namespace strata::layers {

struct CacheSettings {
  static constexpr uint64_t kBytesMin = 4 * kKiB;
  static constexpr uint64_t kBytesMax = 4 * kGiB;
  uint64_t bytes = 64 * kMiB;
  bool operator==(const CacheSettings&) const = default;
};

class VolatileCache {
 public:
  // Longer trims and write-zeroes are durable at once.
  static constexpr uint64_t kWriteBytesMax = 32 * kMiB;

  // The account, if any, outlives the cache.
  explicit VolatileCache(MemoryAccount* memory = nullptr) noexcept : memory_(memory) {}

  // 0 disables the cache: cached writes become durable, and an armed cut is cancelled.
  void resize(uint64_t bytes);
  // Treats all cached writes as durable, because another writer may now change the disk.
  void write_back();

  struct Content {
    uint64_t capacity = 0;
    uint64_t writes = 0;  // that a cut can lose
    uint64_t bytes = 0;
  };
  [[nodiscard]] Content content() const;

  // The power fails when the switch is tripped; cut() must follow then. kInvalidArgument without a
  // cache, kConflict if another switch is armed or its cut is not over.
  [[nodiscard]] Status arm(std::shared_ptr<PowerSwitch> power);
  // Waits for in-flight writes, rolls back the lost writes, and restores power. Until then the
  // requests of new queues wait; those of older queues fail permanently.
  [[nodiscard]] Result<CutReport> cut(const SurvivalRule& rule, device::BlockDevice& disk,
                                      Deadline deadline);
  // Queues that were opened before the last cut and are still there.
  [[nodiscard]] uint64_t dead_queues() const;

 private:
  friend class CacheQueue;
  // A request between begin() and end().
  struct Ticket {
    uint64_t epoch = 0;  // of its queue
    CachedWrite write = {};
    bool fua = false;
    bool is_pending = false;
    std::list<Ticket*>::iterator position = {};
    uint64_t generation = 0;
    uint64_t reserved_bytes = 0;  // cache space reserved for the write
    uint64_t flushes_before = 0;  // a flush covers the writes below this number
  };
  enum class Admission : uint8_t { kGo, kWait, kDead };
  enum class Outcome : uint8_t { kDone, kFailed, kRefused };  // refused: nothing was changed

  // Registers a queue and returns its epoch.
  [[nodiscard]] uint64_t add_queue();
  void remove_queue(uint64_t epoch);
  [[nodiscard]] bool involved() const noexcept { return involved_; }
  [[nodiscard]] bool is_dead(uint64_t epoch) const noexcept { return epoch != epoch_; }
  // Call again after kWait. After kGo, the caller reads the old bytes of a non-durable write.
  [[nodiscard]] Admission begin(Ticket& ticket);
  // After kGo. False: the power has failed, and so does the request.
  [[nodiscard]] bool end(Ticket& ticket, Outcome outcome);

  void watch_power() REQUIRES(mutex_);
  [[nodiscard]] Admission begin_write(Ticket& ticket) REQUIRES(mutex_);
  void end_write(Ticket& ticket, Outcome outcome) REQUIRES(mutex_);
  void evict_for(uint64_t bytes) REQUIRES(mutex_);
  void pop_oldest() REQUIRES(mutex_);
  void forget() REQUIRES(mutex_);

  MemoryAccount* const memory_;
  std::atomic<bool> involved_{false};  // there is a cache, or a cut is not over
  std::atomic<uint64_t> epoch_{0};     // cuts so far
  mutable Mutex mutex_;                // also for changes of the two above
  std::condition_variable quiet_;
  std::shared_ptr<PowerSwitch> power_ GUARDED_BY(mutex_);
  bool off_ GUARDED_BY(mutex_) = false;
  uint64_t capacity_ GUARDED_BY(mutex_) = 0;
  std::deque<CachedWrite> writes_ GUARDED_BY(mutex_);
  uint64_t first_number_ GUARDED_BY(mutex_) = 0;  // of writes_.front()
  uint64_t used_ GUARDED_BY(mutex_) = 0;          // by writes_
  uint64_t reserved_ GUARDED_BY(mutex_) = 0;      // by writes in flight
  uint64_t written_back_ GUARDED_BY(mutex_) = 0;
  // Keeps a write that began before forget() out of the undo log.
  uint64_t generation_ GUARDED_BY(mutex_) = 0;
  // Writes that wait or are in flight, in the order of arrival.
  std::list<Ticket*> pending_ GUARDED_BY(mutex_);
  uint64_t in_flight_ GUARDED_BY(mutex_) = 0;
  uint64_t queues_ GUARDED_BY(mutex_) = 0;
  uint64_t dead_queues_ GUARDED_BY(mutex_) = 0;
};

}  // namespace strata::layers
