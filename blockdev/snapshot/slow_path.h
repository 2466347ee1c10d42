// SlowPath: what happens to requests that a TrackedDevice keeps, and the instant of a snapshot. One
// thread a volume, the office, does it all in order: what it does to a chunk nobody else does.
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

#include "blockdev/snapshot/common_instant.h"
#include "blockdev/snapshot/copy_set.h"
#include "blockdev/snapshot/tracked_device.h"
#include "common/base/mutex.h"
#include "common/base/thread_checker.h"

namespace strata::snapshot {

// Fetches of one volume under way at once.
inline constexpr size_t kFetchesMax = 16;
// Fetched chunks after which the image is flushed and the bitmap on disk follows.
inline constexpr size_t kUnnotedMax = 64;
// Of so many neighbouring chunks (32 MiB) all are marked as changed once so many are.
inline constexpr uint64_t kNeighbours = 64;
inline constexpr uint64_t kNeighboursMarked = 16;
// A disk that does not end its writes in this time makes a snapshot fail, not the volume.
inline constexpr std::chrono::seconds kGateMax{20};
// How long the writers of a volume wait for other volumes.
inline constexpr std::chrono::seconds kCommonGateMax{5};

class SlowPath {
 public:
  SlowPath(TrackedDevice& device, TrackedDevice::Parts& parts);
  // Waits for the fetches under way.
  ~SlowPath();
  SlowPath(const SlowPath&) = delete;
  SlowPath& operator=(const SlowPath&) = delete;

  // Reads the state: which chunks are open and present. Before anything else.
  [[nodiscard]] Status start();

  // For the queues.
  void demand(device::IoRequest& request, uint64_t length, bool write) noexcept;
  [[nodiscard]] device::IoRequest* take_granted(Lane& lane) noexcept;
  void writes_ended() noexcept;

  // A snapshot. begin: prepares, and freezes at one instant; from then on copies() gives what has
  // to be copied: everything, if `whole`, else what may have changed since the base, which frozen()
  // tells (nullptr: everything). Each begin that succeeded is followed by one finish or abandon.
  // common: with other volumes; or null.
  [[nodiscard]] Status begin_snapshot(bool whole, CommonInstant* common = nullptr);
  [[nodiscard]] CopySet& copies() noexcept { return copies_; }
  [[nodiscard]] const Bitmap* frozen() const noexcept { return state_->frozen(); }
  [[nodiscard]] Status finish_snapshot(SnapshotReference base);
  [[nodiscard]] Status abandon_snapshot();

  // What the volume's files say. A copy, taken by the office.
  [[nodiscard]] Tracking tracking();
  // Makes the next snapshot copy these chunks, as if they had changed. The volume has a base.
  [[nodiscard]] Status mark_changed(const std::vector<uint32_t>& indexes);
  // Chunks that count as changed and are not in the image: after mark_changed, or damage to the
  // bitmap of changes.
  [[nodiscard]] std::vector<uint64_t> absent_and_marked();
  // Fetches what is absent of the range. The error of the first fetch that failed.
  [[nodiscard]] Status ensure_present(ChunkRange range);
  // The first chunk at or after `from` that is absent; nullopt if there is none.
  [[nodiscard]] std::optional<uint64_t> next_absent(uint64_t from) const noexcept;
  // Chunks that are absent, and chunks that the origin has.
  struct Hydration {
    uint64_t absent = 0;
    uint64_t total = 0;
  };
  [[nodiscard]] Hydration hydration() const noexcept;
  // Notes durably what has been fetched; ends the hydration if nothing is absent any more.
  [[nodiscard]] Status note_hydration();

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
  [[nodiscard]] ChunkRange with_neighbours(ChunkRange range) const;
  [[nodiscard]] Status note_marks(const std::vector<Demand>& writes) REQUIRES(thread_);
  void let_go(const std::vector<Demand>& writes) REQUIRES(thread_);
  void grant(const Demand& demand, const Status& status) noexcept;
  void start_fetches(ChunkRange range) REQUIRES(thread_);
  void take_fetched(Fetched fetched) REQUIRES(thread_);
  [[nodiscard]] Status store_fetched(uint64_t chunk, MutableBytes bytes) REQUIRES(thread_);
  [[nodiscard]] Status note_fetched() REQUIRES(thread_);
  [[nodiscard]] Status freeze(bool whole, CommonInstant* common) REQUIRES(thread_);
  [[nodiscard]] bool drained();
  void close_all() noexcept REQUIRES(thread_);
  [[nodiscard]] Status start_office();

  TrackedDevice& device_;
  const std::unique_ptr<VolumeState> state_;
  ChunkFetcher* const fetcher_;
  const std::unique_ptr<Recoding> recoding_ PT_GUARDED_BY(thread_);
  const std::string name_;
  CopySet copies_;

  Mutex mutex_ ACQUIRED_BEFORE(device_.lanes_mutex_);
  std::condition_variable news_;
  std::vector<Demand> demands_ GUARDED_BY(mutex_);
  std::deque<std::function<void()>> commands_ GUARDED_BY(mutex_);
  std::vector<Fetched> fetched_ GUARDED_BY(mutex_);
  size_t fetches_under_way_ GUARDED_BY(mutex_) = 0;
  bool stopping_ GUARDED_BY(mutex_) = false;
  bool started_ GUARDED_BY(mutex_) = false;
  std::thread office_ GUARDED_BY(mutex_);

  ThreadChecker thread_;  // the office
  std::unique_ptr<BlockingIo> image_ GUARDED_BY(thread_);
  std::vector<Demand> waiting_ GUARDED_BY(thread_);  // for fetches
  std::set<uint64_t> fetching_ GUARDED_BY(thread_);
  // Fetched and in the image, not yet noted on disk.
  std::vector<ChunkRange> unnoted_ GUARDED_BY(thread_);
  std::atomic<uint64_t> absent_{0};
  uint64_t origin_chunks_ = 0;
};

}  // namespace strata::snapshot
