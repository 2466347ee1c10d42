// CollectWorker: garbage-collects chunks in the background. It visits every repository in the
// queue, and the server's own also periodically and on begin().
//
// Thread rule: as every worker.
#pragma once

#include <atomic>
#include <functional>
#include <optional>

#include "blockdev/volume/snapshot/collect_queue.h"
#include "blockdev/volume/snapshot/repository.h"
#include "blockdev/volume/snapshot/repository/collector.h"
#include "common/base/mutex.h"
#include "common/base/thread_checker.h"
#include "common/runtime/worker/worker.h"

namespace strata::snapshot {

class CollectWorker final : public worker::Worker {
 public:
  struct Repositories {
    // The repositories that are open now.
    std::function<std::vector<Repository*>()> open;
    // Opens the repository of a pass, and removes the claims in it that are not needed any more.
    std::function<Result<Repository*>(const CollectQueue::Pass&)> prepare;
  };
  // Queue and clock outlive this.
  CollectWorker(CollectQueue& queue, const io::Clock& clock, Repositories repositories)
      : queue_(queue), clock_(clock), repositories_(std::move(repositories)) {}

  [[nodiscard]] std::string_view name() const noexcept override { return "snapshot-gc"; }
  [[nodiscard]] std::string_view purpose() const noexcept override {
    return "removes the chunks that no snapshot needs any more";
  }
  [[nodiscard]] Result<worker::Step> step() override;
  void begin() override { begun_.store(true); }
  [[nodiscard]] worker::Progress progress() const override;
  // The next step begins the current pass again: its marks are those of other snapshots.
  void forget_marks() noexcept { marks_stale_.store(true); }

 private:
  void look_for_work() REQUIRES(thread_);
  [[nodiscard]] Result<bool> step_pass() REQUIRES(thread_);
  void postpone(const Error& error) REQUIRES(thread_);

  CollectQueue& queue_;
  const io::Clock& clock_;
  const Repositories repositories_;
  std::atomic<bool> begun_{false};
  std::atomic<bool> marks_stale_{false};
  ThreadChecker thread_;  // the worker's
  SteadyTime own_due_ GUARDED_BY(thread_){};
  std::optional<CollectQueue::Pass> pass_ GUARDED_BY(thread_);
  std::optional<repository::Collector> collector_ GUARDED_BY(thread_);
  mutable Mutex mutex_;
  repository::Collector::Totals totals_ GUARDED_BY(mutex_);
  std::map<std::string, std::string> errors_ GUARDED_BY(mutex_);  // last pass, by location
};

}  // namespace strata::snapshot
