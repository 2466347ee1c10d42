// Errands: what a call leaves to be finished later, such as removing a volume once its snapshot is
// complete. Each is tried again until it is done, on threads that exist only while there are any.
//
// Nothing here is durable: who has errands finds them again after a restart. Thread rule: from any
// thread.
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

class Errands {
 public:
  // Whether the errand is done. Called for an errand by one thread at a time; it may block.
  using Attempt = std::function<bool(const std::string& errand)>;

  explicit Errands(Attempt attempt, size_t threads_max = 1)
      : attempt_(std::move(attempt)), runners_(threads_max) {}
  ~Errands() { stop(); }
  Errands(const Errands&) = delete;
  Errands& operator=(const Errands&) = delete;

  // It is attempted at least once after this call.
  void add(const std::string& errand);
  // Waits for the attempt under way; nothing is begun afterwards.
  void stop();
  // Waits for the attempt under way, and drops all errands. Not after stop().
  void clear();

 private:
  struct Waiting {
    std::chrono::steady_clock::time_point due;
    std::chrono::milliseconds pause{0};  // after the last attempt; 0: it was added since that began
    bool attempted = false;              // now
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
