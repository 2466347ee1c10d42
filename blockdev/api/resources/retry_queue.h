// RetryQueue: a JobQueue for deferred work, such as removing a volume once its snapshot is
// complete. Its owner must find the work again after a restart.
#pragma once

#include "common/base/log.h"
#include "common/runtime/worker/job_queue.h"

namespace strata::cloud {

class RetryQueue {
 public:
  // Returns whether the item is done. May block; never runs concurrently for one item.
  using Attempt = std::function<bool(const std::string& item)>;

  explicit RetryQueue(Attempt attempt, size_t threads_max = 1)
      : attempt_(std::move(attempt)),
        queue_("finishing changes to volumes", threads_max, worker::JobQueue::IdleThreads::kEnd) {}

  // The item is attempted at least once after this call.
  void add(const std::string& item) {
    constexpr Backoff kPauses(std::chrono::milliseconds(10), std::chrono::seconds(1));
    const Status begun = queue_.retry(item, kPauses, [this, item] { return attempt_(item); });
    if (!begun.ok()) log::warning("disks.errands_wait", {{"error", begun.error().message}});
  }
  void stop() { queue_.stop(); }
  void clear() { queue_.clear(); }

 private:
  const Attempt attempt_;
  worker::JobQueue queue_;
};

}  // namespace strata::cloud
