// ConsistencyGroup: makes the snapshots of several volumes crash-consistent with each other. Each
// volume is prepared while writes continue. Then each pauses its writers until all have done so.
//
// Thread rule: any thread; arrive_and_wait() blocks.
#pragma once

#include <condition_variable>

#include "common/base/deadline.h"
#include "common/base/mutex.h"

namespace strata::snapshot {

// A single-use thread barrier with a timeout and cancellation.
class Meeting {
 public:
  explicit Meeting(size_t expected) : missing_(expected) {}

  // True once all have arrived; false on timeout or cancel(). All threads get the same result.
  [[nodiscard]] bool meet(Deadline deadline) {
    UniqueLock lock(mutex_);
    if (missing_ > 0) --missing_;
    if (missing_ == 0) news_.notify_all();
    const auto decided = [this]() REQUIRES(mutex_) { return missing_ == 0 || called_off_; };
    if (!news_.wait_until(lock, deadline.when(), decided)) {
      called_off_ = true;
      news_.notify_all();
    }
    return !called_off_;
  }
  // No effect if all have arrived.
  void call_off() {
    const MutexLock lock(mutex_);
    if (missing_ == 0) return;
    called_off_ = true;
    news_.notify_all();
  }

 private:
  Mutex mutex_;
  std::condition_variable news_;
  size_t missing_ GUARDED_BY(mutex_);
  bool called_off_ GUARDED_BY(mutex_) = false;
};

struct CommonInstant {
  explicit CommonInstant(size_t volumes) : ready(volumes), still(volumes) {}
  void call_off() {
    ready.call_off();
    still.call_off();
  }
  Meeting ready;  // all slow preparation is done
  Meeting still;  // no volume is written to
};

}  // namespace strata::snapshot
