// CoalescingRunner: the thread, and the wait for a run.
#include "blockdev/volume/coalescing_runner.h"

#include "common/base/thread.h"

namespace strata::volume {

Result<std::unique_ptr<CoalescingRunner>> CoalescingRunner::start(std::function<Status()> work) {
  std::unique_ptr<CoalescingRunner> self(new CoalescingRunner(std::move(work)));
  TRY_ASSIGN(self->thread_,
             start_thread("reading the list of volumes", [runner = self.get()] { runner->run(); }));
  return self;
}

CoalescingRunner::~CoalescingRunner() {
  {
    const MutexLock lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

std::optional<Status> CoalescingRunner::await(Deadline deadline) {
  UniqueLock lock(mutex_);
  const uint64_t round = wanted_ = begun_ + 1;
  changed_.notify_all();
  const auto has_ended = [&]() REQUIRES(mutex_) { return ended_ >= round; };
  if (!changed_.wait_until(lock, deadline.when(), has_ended)) {
    return std::nullopt;
  }
  return last_;
}

void CoalescingRunner::run() {
  UniqueLock lock(mutex_);
  for (;;) {
    changed_.wait(lock, [this]() REQUIRES(mutex_) { return stopping_ || wanted_ > begun_; });
    if (stopping_) return;
    ++begun_;
    lock.unlock();
    Status outcome = work_();
    lock.lock();
    last_ = std::move(outcome);
    ended_ = begun_;
    changed_.notify_all();
  }
}

}  // namespace strata::volume
