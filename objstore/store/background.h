// Background: a bounded set of fire-and-forget jobs on the blocking pool (file removal, repairs),
// which shutdown can wait for.
//
// Thread rule: every method from any thread; drain outside the pool.
#pragma once

#include <condition_variable>
#include <functional>

#include "common/base/mutex.h"
#include "common/runtime/async/blocking_pool.h"

namespace strata::store {

class Background {
 public:
  static constexpr size_t kJobsMax = 4096;
  explicit Background(async::BlockingPool& pool) : pool_(pool) {}
  ~Background() { drain(); }
  Background(const Background&) = delete;
  Background& operator=(const Background&) = delete;

  // Queues the job. Returns false without running it if too many are pending.
  bool run(std::function<void()> work);
  // Like run(), but ignores the limit. For work that a caller waits for.
  void run_always(std::function<void()> work);
  // Counts something that runs elsewhere, from enter until leave; leave from any thread.
  void enter();
  void leave();
  // Blocks until all jobs have ended, including jobs that they started.
  void drain();

 private:
  class Job;
  async::BlockingPool& pool_;
  Mutex mutex_;
  std::condition_variable idle_;
  size_t running_ GUARDED_BY(mutex_) = 0;
};

}  // namespace strata::store
