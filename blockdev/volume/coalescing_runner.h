// CoalescingRunner: runs an operation that may hang, such as a cluster read, on its own thread so
// that callers can time out. All callers that arrive during one run share the next.
//
// Thread rule: any thread that may block. The destructor waits for the current run.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <thread>

#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "common/base/result.h"

namespace strata::volume {

class CoalescingRunner {
 public:
  [[nodiscard]] static Result<std::unique_ptr<CoalescingRunner>> start(
      std::function<Status()> work);
  ~CoalescingRunner();
  CoalescingRunner(const CoalescingRunner&) = delete;
  CoalescingRunner& operator=(const CoalescingRunner&) = delete;

  // The result of a run that began after this call; nullopt if the deadline passes first.
  [[nodiscard]] std::optional<Status> await(Deadline deadline);

 private:
  explicit CoalescingRunner(std::function<Status()> work) : work_(std::move(work)) {}
  void run();

  const std::function<Status()> work_;
  Mutex mutex_;
  std::condition_variable changed_;
  uint64_t wanted_ GUARDED_BY(mutex_) = 0;  // sequence numbers of runs
  uint64_t begun_ GUARDED_BY(mutex_) = 0;
  uint64_t ended_ GUARDED_BY(mutex_) = 0;
  Status last_ GUARDED_BY(mutex_);
  bool stopping_ GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace strata::volume
