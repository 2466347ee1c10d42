// RetryQueue: runs deferred work, such as removing a volume once its snapshot is complete. Each
// item is retried until it is done, on threads that exist only while there are items.
//
// The queue is not durable: its owner must find the work again after a restart. Thread rule: from
// any thread.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <map>
#include <string>
#include <thread>
#include <vector>

#include "common/base/mutex.h"

namespace strata::cloud {

class RetryQueue {
 public:
  // Returns whether the item is done. May block; never runs concurrently for one item.
  using Attempt = std::function<bool(const std::string& item)>;

  explicit RetryQueue(Attempt attempt, size_t threads_max = 1)
      : attempt_(std::move(attempt)), runners_(threads_max) {}
  ~RetryQueue() { stop(); }
  RetryQueue(const RetryQueue&) = delete;
  RetryQueue& operator=(const RetryQueue&) = delete;

  // The item is attempted at least once after this call.
  void add(const std::string& item);
  // Waits for running attempts; none begins afterwards.
  void stop();
  // Waits for running attempts, and drops all items. Must not be called after stop().
  void clear();

 private:
  struct Waiting {
    std::chrono::steady_clock::time_point due;
    std::chrono::milliseconds pause{0};  // after the last attempt; 0: it was added since that began
    bool attempted = false;              // an attempt is running
  };
  struct Runner {
    std::thread thread;
    bool running = false;
  };
  void run(Runner& runner);

  const Attempt attempt_;
  Mutex mutex_;
  std::condition_variable woken_;
  std::map<std::string, Waiting> waiting_ GUARDED_BY(mutex_);
  bool stopping_ GUARDED_BY(mutex_) = false;
  std::vector<Runner> runners_ GUARDED_BY(mutex_);
};

}  // namespace strata::cloud
