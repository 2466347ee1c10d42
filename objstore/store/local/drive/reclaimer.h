// Reclaimer: a drive's background thread that frees the space of deleted data in its index.
//
// RocksDB merges files when enough new ones were written, which after deletes may be never. So
// after the start and after removals the reclaimer runs the GarbageCollector, until that finds
// nothing more on an idle drive.
//
// Repeated scans of one range, such as the front of a queue, walk over every row that was deleted
// there since the last merge. So scans report what they walked over, and when that has become more
// work than a merge, the range is merged.
//
// Thread rule: every method from any thread; none blocks. The destructor waits for the work to end
// early.
#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <thread>

#include "common/base/mutex.h"
#include "common/base/thread_checker.h"
#include "objstore/store/local/drive/garbage.h"

namespace strata::drive {

// Deleted rows that scans may walk over before a range is merged: some 50 ms of one core. Scans
// that meet few do not count: no merge would make them faster.
inline constexpr uint64_t kDeletedPassedMax = 100'000;
inline constexpr uint64_t kDeletedAtOnceMin = 1'000;

class Reclaimer {
 public:
  struct Deps {
    GarbageCollector::Deps collector;
    std::function<bool()> short_of_space;
    std::function<void(const Error&)> failed;  // on the reclaimer's thread
  };
  explicit Reclaimer(Deps deps) : deps_(std::move(deps)), collector_(deps_.collector) {}
  ~Reclaimer();
  Reclaimer(const Reclaimer&) = delete;
  Reclaimer& operator=(const Reclaimer&) = delete;

  // Starts the thread, which idles until begin(). kBusy if no thread can be created.
  [[nodiscard]] Status start();
  void begin();
  // Small blobs of so many bytes were removed from the index.
  void dropped(uint64_t bytes) noexcept { collector_.dropped(bytes); }
  // Schedules GarbageCollector::squeeze. A request during a squeeze schedules another.
  void request_squeeze();
  // A scan of the rows in [from, to) (empty: to the last) walked over so many deleted ones.
  void walked_over(uint64_t deleted, std::string_view from, std::string_view to);
  // The total that scans have reported since startup.
  [[nodiscard]] uint64_t deleted_passed() const noexcept { return deleted_passed_.load(); }

 private:
  struct Range {
    std::string from;
    std::string to;
  };
  void work();
  // Returns the delay until the next poll.
  [[nodiscard]] Duration poll_garbage() REQUIRES(own_thread_);
  void report(const Status& done) const;

  Deps deps_;
  GarbageCollector collector_;
  ThreadChecker own_thread_;
  // The index's record count at the last poll; its removal count and the urgency at the last poll
  // that found no work.
  uint64_t records_seen_ GUARDED_BY(own_thread_) = 0;
  std::optional<std::pair<uint64_t, Urgency>> settled_ GUARDED_BY(own_thread_);
  int failures_ GUARDED_BY(own_thread_) = 0;  // in a row
  Mutex mutex_;
  std::condition_variable work_changed_;
  bool begun_ GUARDED_BY(mutex_) = false;
  bool squeeze_requested_ GUARDED_BY(mutex_) = false;
  bool stopping_ GUARDED_BY(mutex_) = false;
  std::thread thread_;
  std::optional<Range> to_merge_ GUARDED_BY(mutex_);
  uint64_t passed_since_merge_ GUARDED_BY(mutex_) = 0;
  std::atomic<uint64_t> deleted_passed_{0};
};

}  // namespace strata::drive
