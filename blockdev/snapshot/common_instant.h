// CommonInstant: one moment for the snapshots of several volumes, so that together they are what a
// crash at that moment would have left.
//
// Each volume is made ready first, while it is written to; then all hold their writers back, and
// let them go on only when the last one does.
//
// Thread rule: from any thread; meet() blocks.
#pragma once

#include <condition_variable>

#include "common/base/deadline.h"
#include "common/base/mutex.h"

namespace strata::snapshot {

// Where a number of threads wait for each other, once.
class Meeting {
 public:
  explicit Meeting(size_t expected) : missing_(expected) {}

  // True once all have come; false at the deadline, or if somebody will not come. All get the same.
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
  // Nothing happens if all have come.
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
  Meeting ready;  // all that takes long has been done
  Meeting still;  // no volume is written to
};

}  // namespace strata::snapshot
