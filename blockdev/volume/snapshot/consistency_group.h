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
class Barrier {
 public:
  explicit Barrier(size_t expected) : missing_(expected) {}

  // True once all have arrived; false on timeout or cancel(). All threads get the same result.
  [[nodiscard]] bool arrive_and_wait(Deadline deadline) {
    UniqueLock lock(mutex_);
    if (missing_ > 0) --missing_;
    if (missing_ == 0) wake_.notify_all();
    const auto decided = [this]() REQUIRES(mutex_) { return missing_ == 0 || cancelled_; };
    if (!wake_.wait_until(lock, deadline.when(), decided)) {
      cancelled_ = true;
      wake_.notify_all();
    }
    return !cancelled_;
  }
  // No effect if all have arrived.
  void cancel() {
    const MutexLock lock(mutex_);
    if (missing_ == 0) return;
    cancelled_ = true;
    wake_.notify_all();
  }

 private:
  Mutex mutex_;
  std::condition_variable wake_;
  size_t missing_ GUARDED_BY(mutex_);
  bool cancelled_ GUARDED_BY(mutex_) = false;
};

struct ConsistencyGroup {
  explicit ConsistencyGroup(size_t volumes) : ready(volumes), quiesced(volumes) {}
  void cancel() {
    ready.cancel();
    quiesced.cancel();
  }
  Barrier ready;     // all slow preparation is done
  Barrier quiesced;  // no volume is written to
};

}  // namespace strata::snapshot
