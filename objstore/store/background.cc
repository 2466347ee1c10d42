// Counts background jobs, runs them on the pool, and drains them.
#include "objstore/store/background.h"

#include <memory>

namespace strata::store {

class Background::Job final : public async::BlockingPool::Job {
 public:
  Job(Background& owner, std::function<void()> work) : owner_(owner), work_(std::move(work)) {}
  void execute() noexcept override {
    const std::unique_ptr<Job> self(this);
    work_();
    work_ = nullptr;  // release its captures before the owner can be destroyed
    owner_.leave();
  }

 private:
  Background& owner_;
  std::function<void()> work_;
};

bool Background::run(std::function<void()> work) {
  {
    const MutexLock lock(mutex_);
    if (running_ >= kJobsMax) return false;
    ++running_;
  }
  pool_.enqueue(*std::make_unique<Job>(*this, std::move(work)).release());
  return true;
}

void Background::run_always(std::function<void()> work) {
  enter();
  pool_.enqueue(*std::make_unique<Job>(*this, std::move(work)).release());
}

void Background::enter() {
  const MutexLock lock(mutex_);
  ++running_;
}

void Background::leave() {
  const MutexLock lock(mutex_);
  --running_;
  idle_.notify_all();
}

void Background::drain() {
  UniqueLock lock(mutex_);
  idle_.wait(lock, [this]() REQUIRES(mutex_) { return running_ == 0; });
}

}  // namespace strata::store
