// CollectWorker: runs collection passes step by step, and backs off per repository.
#include "blockdev/volume/snapshot/collect_worker.h"

#include <fmt/format.h>

#include "blockdev/volume/snapshot/tracking.h"
#include "common/base/log.h"

namespace strata::snapshot {
namespace {

constexpr std::chrono::hours kPeriod{6};
// Polling intervals for the queue and for a busy repository.
constexpr std::chrono::seconds kQueuePollInterval{1};
constexpr std::chrono::seconds kBusyWait{2};
// After the n-th failure in a row a repository is left alone for n seconds: this is about a day.
constexpr uint32_t kPassFailuresMax = 400;

}  // namespace

void CollectWorker::look_for_work() {
  for (Repository* repository : repositories_.open()) {
    repository->store().backend().close_idle();
    if (repository->take_garbage_flag()) queue_.request(repository->name());
  }
  const SteadyTime now = clock_.steady_now();
  if (begun_.exchange(false) || now >= own_due_) {
    queue_.request(std::string(kOwnLocation));
    own_due_ = now + kPeriod;
  }
  pass_ = queue_.next(now);
}

Result<bool> CollectWorker::step_pass() {
  if (marks_stale_.exchange(false)) collector_.reset();
  if (!collector_) {
    TRY_ASSIGN(Repository * repository, repositories_.prepare(*pass_));
    // The garbage of deleted volumes is counted by Repository::flag_garbage().
    const bool only_releases = pass_->location == kOwnLocation && !pass_->after_restart &&
                               pass_->requests == pass_->released.size();
    if (only_releases && repository->is_large()) return false;
    collector_.emplace(repository->store(), repository->claims());
  }
  Result<bool> more = collector_->step();
  const MutexLock lock(mutex_);
  totals_ = collector_->totals();
  if (more.ok() && !*more) errors_.erase(pass_->location);
  return more;
}

void CollectWorker::postpone(const Error& error) {
  if (error.code == Code::kBusy) return queue_.postpone(*pass_, clock_.steady_now() + kBusyWait);
  log::warning("snapshot.gc_failed", {{"place", pass_->location}, {"error", error.message}});
  if (++pass_->failures == kPassFailuresMax) {
    queue_.finish(*pass_);
  } else {
    queue_.postpone(*pass_, clock_.steady_now() + std::chrono::seconds(pass_->failures));
  }
  const MutexLock lock(mutex_);
  errors_[pass_->location] = error.message;
}

// A failed pass is not a failed step: the scheduler's back-off would delay other repositories too.
Result<worker::Step> CollectWorker::step() {
  thread_.check();
  if (!pass_) look_for_work();
  if (!pass_) return worker::Step{.wait = kQueuePollInterval};
  const Result<bool> more = step_pass();
  if (more.ok() && *more) return worker::Step{.more = true};
  if (more.ok()) {
    queue_.finish(*pass_);
  } else {
    postpone(more.error());
  }
  collector_.reset();
  pass_.reset();
  return worker::Step{.more = true};
}

worker::Progress CollectWorker::progress() const {
  const MutexLock lock(mutex_);
  worker::Progress out;
  out.unit = "chunks";
  out.done = totals_.kept + totals_.removed;
  out.findings = totals_.removed;
  out.note = fmt::format("{} manifests, {} chunks kept, {} removed", totals_.manifests,
                         totals_.kept, totals_.removed);
  for (const auto& [location, error] : errors_)
    out.note += fmt::format("; {} failed: {}", location, error);
  return out;
}

}  // namespace strata::snapshot
