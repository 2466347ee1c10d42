// BlockingPool's worker threads, and the watchdog that adds threads when jobs are stuck.
#include "common/runtime/async/blocking_pool.h"

#include <pthread.h>

#include "common/base/log.h"
#include "common/base/thread.h"

namespace strata::async {

BlockingPool::BlockingPool(std::string name, size_t threads)
    : name_(name.substr(0, 15)), threads_max_(threads * kGrowth) {
  CHECK(threads > 0);
  const MutexLock lock(mutex_);
  threads_.reserve(threads_max_);
  for (size_t i = 0; i < threads; ++i) {
    auto thread = start_thread("files that block", [this] { work(); });
    if (!thread.ok()) {
      CHECK(i > 0, "a pool with threads: whoever makes it has tried to start one");
      log::warning("pool.threads",
                   {{"asked", threads}, {"got", i}, {"error", thread.error().message}});
      return;
    }
    threads_.push_back(std::move(thread).value());
  }
  // Without the watchdog the pool never grows.
  if (auto watchdog = start_thread("files that block", [this] { run_watchdog(); }); watchdog.ok()) {
    watchdog_ = std::move(watchdog).value();
  }
}

BlockingPool::~BlockingPool() {
  {
    const MutexLock lock(mutex_);
    stopping_ = true;
  }
  available_.notify_all();
  watchdog_needed_.notify_all();
  if (watchdog_.joinable()) watchdog_.join();
  for (std::thread& thread : threads_) thread.join();
}

void BlockingPool::enqueue(Job& job) {
  bool keep = false;
  {
    const MutexLock lock(mutex_);
    CHECK(!stopping_, "the pool is stopping");
    jobs_.push_back(&job);
    keep = idle_ < jobs_.size() && !watchdog_active_ && threads_.size() < threads_max_;
    if (keep) watchdog_active_ = true;
  }
  available_.notify_one();
  if (keep) watchdog_needed_.notify_one();
}

size_t BlockingPool::queued() const {
  const MutexLock lock(mutex_);
  return jobs_.size();
}

void BlockingPool::work() {
  pthread_setname_np(pthread_self(), name_.c_str());
  for (;;) {
    Job* job = nullptr;
    {
      UniqueLock lock(mutex_);
      ++idle_;
      available_.wait(lock, [this]() REQUIRES(mutex_) { return stopping_ || !jobs_.empty(); });
      --idle_;
      if (jobs_.empty()) return;
      job = jobs_.front();
      jobs_.pop_front();
      ++begun_;
    }
    job->execute();
  }
}

void BlockingPool::run_watchdog() {
  pthread_setname_np(pthread_self(), name_.c_str());
  UniqueLock lock(mutex_);
  for (;;) {
    watchdog_needed_.wait(lock,
                          [this]() REQUIRES(mutex_) { return stopping_ || watchdog_active_; });
    const uint64_t begun = begun_;
    const auto stops = [this]() REQUIRES(mutex_) { return stopping_; };
    if (watchdog_needed_.wait_for(lock, kStuckAfter, stops)) return;
    bool refused = false;
    if (!jobs_.empty() && begun_ == begun) {
      auto thread = start_thread("files that block", [this] { work(); });
      refused = !thread.ok();
      if (!refused) threads_.push_back(std::move(thread).value());
    }
    // If thread creation failed, the next job that has to wait triggers another attempt.
    watchdog_active_ = !refused && !jobs_.empty() && threads_.size() < threads_max_;
  }
}

}  // namespace strata::async
