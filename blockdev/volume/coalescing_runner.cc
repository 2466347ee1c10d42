// CoalescingRunner: a run, and the wait for it.
#include "blockdev/volume/coalescing_runner.h"

namespace strata::volume {

CoalescingRunner::CoalescingRunner(std::function<Status()> work) : work_(std::move(work)) {
  // Starts the thread now, since the system may refuse one later. After a failure await() retries.
  (void)runs_.post([] {});
}

std::optional<Status> CoalescingRunner::await(Deadline deadline) {
  UniqueLock lock(mutex_);
  const uint64_t round = begun_ + 1;
  Status queued = runs_.retry("run", Backoff({}, {}), [this] { return run(); });
  if (!queued.ok()) return queued;
  const auto has_ended = [&]() REQUIRES(mutex_) { return ended_ >= round; };
  if (!changed_.wait_until(lock, deadline.when(), has_ended)) {
    return std::nullopt;
  }
  return last_;
}

bool CoalescingRunner::run() {
  UniqueLock lock(mutex_);
  ++begun_;
  lock.unlock();
  Status outcome = work_();
  lock.lock();
  last_ = std::move(outcome);
  ended_ = begun_;
  changed_.notify_all();
  return true;
}

}  // namespace strata::volume
