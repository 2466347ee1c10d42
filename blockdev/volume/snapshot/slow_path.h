// SlowPath: handles the requests that a TrackedDevice holds back, and freezes the volume for a
// snapshot. One thread per volume does this work in order, so operations on a chunk never race.
//
// Thread rule: demand, take_granted and writes_ended by the queues' threads, without blocking for
// long; the rest by any other thread; those calls block.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "blockdev/volume/snapshot/consistency_group.h"
#include "blockdev/volume/snapshot/copy_set.h"
#include "blockdev/volume/snapshot/tracked_device.h"
#include "common/base/mutex.h"
#include "common/base/thread_checker.h"

namespace strata::snapshot {

// Concurrent fetches per volume.
inline constexpr size_t kFetchesMax = 16;
// After this many fetched chunks the image is flushed and the hydration bitmap is saved.
inline constexpr size_t kUnpersistedMax = 64;
// A whole region (32 MiB) is marked as changed once kRegionMarkedMin of its chunks are.
inline constexpr uint64_t kRegionChunks = 64;
inline constexpr uint64_t kRegionMarkedMin = 16;
// If writes in flight do not complete in this time, the snapshot fails; the volume does not.
inline constexpr std::chrono::seconds kDrainTimeout{20};
// How long the writers of a volume wait for other volumes.
inline constexpr std::chrono::seconds kGroupBarrierTimeout{5};

class SlowPath {
 public:
  SlowPath(TrackedDevice& device, TrackedDevice::Parts& parts);
  // Waits for the fetches in flight.
  ~SlowPath();
  SlowPath(const SlowPath&) = delete;
  SlowPath& operator=(const SlowPath&) = delete;

  // Reads the state: which chunks are open and present. Before anything else.
  [[nodiscard]] Status start();

  // Called by a queue to hand over a held request.
  void demand(device::IoRequest& request, uint64_t length, bool write) noexcept;
  [[nodiscard]] device::IoRequest* take_granted(QueueState& queue_state) noexcept;
  void writes_ended() noexcept;

  // Prepares a snapshot and freezes its instant. copies() then yields the chunks to copy: all if
  // `whole`, otherwise those in frozen(), which may have changed since the base (nullptr: all).
  // After success, call either finish_snapshot or abandon_snapshot once. common: the consistency
  // group, or null.
  [[nodiscard]] Status begin_snapshot(bool whole, ConsistencyGroup* common = nullptr);
  [[nodiscard]] CopySet& copies() noexcept { return copies_; }
  [[nodiscard]] const Bitmap* frozen() const noexcept { return state_->frozen(); }
  [[nodiscard]] Status finish_snapshot(SnapshotReference base);
  [[nodiscard]] Status abandon_snapshot();

  // A copy of the volume's tracking state, taken on the slow-path thread.
  [[nodiscard]] Tracking tracking();
  // Makes the next snapshot copy these chunks, as if they had changed. The volume has a base.
  [[nodiscard]] Status mark_changed(const std::vector<uint32_t>& indexes);
  // Chunks that count as changed and are not in the image: after mark_changed, or damage to the
  // bitmap of changes.
  [[nodiscard]] std::vector<uint64_t> absent_and_marked();
  // How the chunks of a range relate to the base at one moment.
  struct Unchanged {
    std::string base_id;              // empty: there is no base
    std::vector<ChunkRange> present;  // not written since the base, and in the image; ascending
    std::vector<ChunkRange> absent;   // not written since the base, and not fetched yet
  };
  [[nodiscard]] Result<Unchanged> unchanged(ChunkRange range);
  // Fetches the range's absent chunks. Returns the error of the first failed fetch.
  [[nodiscard]] Status ensure_present(ChunkRange range);
  // The first chunk at or after `from` that is absent; nullopt if there is none.
  [[nodiscard]] std::optional<uint64_t> next_absent(uint64_t from) const noexcept;
  // Chunks that are absent, and chunks that the origin has.
  struct Hydration {
    uint64_t absent = 0;
    uint64_t total = 0;
  };
  [[nodiscard]] Hydration hydration() const noexcept;
  // Records durably what has been fetched; ends the hydration if nothing is absent any more.
  [[nodiscard]] Status persist_hydration();

 private:
  struct Demand {
    device::IoRequest* request = nullptr;  // or
    std::promise<Status>* waiter = nullptr;
    ChunkRange range;
    uint64_t length = 0;  // of the request's bytes
    bool write = false;
  };
  struct Fetched {
    uint64_t chunk = 0;
    Result<ChunkBuffer> bytes;
  };

  void work(std::promise<Status> opened);
  void post_demand(Demand demand);
  [[nodiscard]] Status run(std::function<Status()> command);
  void serve(std::vector<Demand> demands) REQUIRES(thread_);
  void open_for(const std::vector<Demand>& writes) REQUIRES(thread_);
  [[nodiscard]] ChunkRange widen_to_region(ChunkRange range) const;
  [[nodiscard]] Status persist_marks(const std::vector<Demand>& writes) REQUIRES(thread_);
  void grant_writes(const std::vector<Demand>& writes) REQUIRES(thread_);
  void grant(const Demand& demand, const Status& status) noexcept;
  void start_fetches(ChunkRange range) REQUIRES(thread_);
  void take_fetched(Fetched fetched) REQUIRES(thread_);
  [[nodiscard]] Status store_fetched(uint64_t chunk, MutableBytes bytes) REQUIRES(thread_);
  [[nodiscard]] Status persist_fetched() REQUIRES(thread_);
  [[nodiscard]] Status freeze(bool whole, ConsistencyGroup* common) REQUIRES(thread_);
  [[nodiscard]] bool drained();
  void close_all() noexcept REQUIRES(thread_);
  [[nodiscard]] Status start_worker();

  TrackedDevice& device_;
  const std::unique_ptr<VolumeState> state_;
  ChunkFetcher* const fetcher_;
  const std::unique_ptr<Reencryptor> reencryptor_ PT_GUARDED_BY(thread_);
  const std::string name_;
  CopySet copies_;

  Mutex mutex_ ACQUIRED_BEFORE(device_.queue_states_mutex_);
  std::condition_variable wake_;
  std::vector<Demand> demands_ GUARDED_BY(mutex_);
  std::deque<std::function<void()>> commands_ GUARDED_BY(mutex_);
  std::vector<Fetched> fetched_ GUARDED_BY(mutex_);
  size_t fetches_in_flight_ GUARDED_BY(mutex_) = 0;
  bool stopping_ GUARDED_BY(mutex_) = false;
  bool started_ GUARDED_BY(mutex_) = false;
  std::thread worker_ GUARDED_BY(mutex_);

  ThreadChecker thread_;  // the slow-path thread
  std::unique_ptr<BlockingIo> image_ GUARDED_BY(thread_);
  std::vector<Demand> waiting_ GUARDED_BY(thread_);  // for fetches
  std::set<uint64_t> fetching_ GUARDED_BY(thread_);
  // Fetched and in the image, not yet recorded on disk.
  std::vector<ChunkRange> unpersisted_ GUARDED_BY(thread_);
  std::atomic<uint64_t> absent_{0};
  uint64_t origin_chunks_ = 0;
};

}  // namespace strata::snapshot
