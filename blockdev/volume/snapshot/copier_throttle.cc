// CopierThrottle: gathers the copiers and times their pause.
#include "blockdev/volume/snapshot/copier_throttle.h"

#include <thread>

namespace strata::snapshot {

CopierThrottle::Copier::Copier(CopierThrottle& throttle) : throttle_(throttle) {
  const MutexLock lock(throttle_.mutex_);
  ++throttle_.copiers_;
}

CopierThrottle::Copier::~Copier() {
  const MutexLock lock(throttle_.mutex_);
  --throttle_.copiers_;
  throttle_.changed_.notify_all();
}

void CopierThrottle::Copier::pass() {
  UniqueLock lock(throttle_.mutex_);
  if (throttle_.waiting_ == 0 && !throttle_.pacer_.pause_is_due(throttle_.use_())) return;
  ++throttle_.waiting_;
  const uint64_t pauses = throttle_.pauses_;
  throttle_.changed_.wait(lock, [&]() REQUIRES(throttle_.mutex_) {
    return throttle_.pauses_ != pauses ||
           (throttle_.waiting_ == throttle_.copiers_ && !throttle_.pausing_);
  });
  if (throttle_.pauses_ != pauses) return;
  throttle_.pausing_ = true;
  const Duration pause = throttle_.pacer_.begin_pause(throttle_.use_());
  lock.unlock();
  std::this_thread::sleep_for(pause);
  lock.lock();
  throttle_.pacer_.end_pause(throttle_.use_());
  throttle_.pausing_ = false;
  throttle_.waiting_ = 0;
  ++throttle_.pauses_;
  throttle_.changed_.notify_all();
}

}  // namespace strata::snapshot
