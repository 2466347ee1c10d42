// CoalescingRunner: runs an operation that may hang, such as a cluster read, on its own thread so
// that callers can time out. All callers that arrive during one run share the next.
//
// Thread rule: any thread that may block. The destructor waits for the current run.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <optional>

#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "common/base/result.h"
#include "common/runtime/worker/job_queue.h"

namespace strata::volume {

class CoalescingRunner {
 public:
  explicit CoalescingRunner(std::function<Status()> work);

  // The result of a run that began after this call; nullopt if the deadline passes first.
  [[nodiscard]] std::optional<Status> await(Deadline deadline);

 private:
  [[nodiscard]] bool run();

  const std::function<Status()> work_;
  Mutex mutex_;
  std::condition_variable changed_;
  uint64_t begun_ GUARDED_BY(mutex_) = 0;  // sequence numbers of runs
  uint64_t ended_ GUARDED_BY(mutex_) = 0;
  Status last_ GUARDED_BY(mutex_);
  worker::JobQueue runs_{"reading the list of volumes"};
};

}  // namespace strata::volume
