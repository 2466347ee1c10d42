// Schedules and paces garbage collection and the merges of ranges with many deleted rows.
#include "objstore/store/local/drive/reclaimer.h"

#include <pthread.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/deadline.h"
#include "common/base/thread.h"

namespace strata::drive {
namespace {

// A merge rewrites whole files, however few rows were deleted. So the reclaimer then pauses for
// this multiple of the merge's duration.
constexpr int kRestsPerMerge = 9;
// The same for garbage on a busy drive, up to a limit.
constexpr int kRestsPerStep = 3;
constexpr Duration kRestMax = std::chrono::seconds(3);
constexpr Duration kGarbagePollInterval = std::chrono::milliseconds(500);
// Each consecutive failure adds one poll interval to the wait, up to this many.
constexpr int kPollsSkippedMax = 20;
// A drive that wrote at most this many records between two polls counts as idle.
constexpr uint64_t kIdleRecordsMax = 32;

}  // namespace

Reclaimer::~Reclaimer() {
  {
    const MutexLock lock(mutex_);
    stopping_ = true;
  }
  deps_.collector.index.stop_reclaiming();
  work_changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

void Reclaimer::begin() {
  {
    const MutexLock lock(mutex_);
    begun_ = true;
  }
  work_changed_.notify_all();
}

void Reclaimer::request_squeeze() {
  {
    const MutexLock lock(mutex_);
    if (stopping_ || squeeze_requested_) return;
    squeeze_requested_ = true;
  }
  work_changed_.notify_all();
}

void Reclaimer::walked_over(uint64_t deleted, std::string_view from, std::string_view to) {
  if (deleted == 0) return;
  deleted_passed_.fetch_add(deleted);
  if (deleted < kDeletedAtOnceMin) return;
  {
    const MutexLock lock(mutex_);
    passed_since_merge_ += deleted;
    if (stopping_ || to_merge_ || passed_since_merge_ < kDeletedPassedMax) return;
    passed_since_merge_ = 0;
    to_merge_ = Range{std::string(from), std::string(to)};
  }
  work_changed_.notify_all();
}

Status Reclaimer::start() {
  TRY_ASSIGN(thread_, start_thread("making room in an index", [this] { work(); }));
  return {};
}

void Reclaimer::report(const Status& done) const {
  if (done.ok()) return;
  const Code code = done.error().code;
  if (code == Code::kClosed || code == Code::kNoSpace || code == Code::kBusy) return;
  deps_.failed(done.error());
}

Duration Reclaimer::poll_garbage() {
  report(deps_.collector.index.suspend_failing_merges());
  const Index::Activity now = deps_.collector.index.activity();
  const bool busy = now.records - std::exchange(records_seen_, now.records) > kIdleRecordsMax;
  Urgency urgency = busy ? Urgency::kBusy : Urgency::kIdle;
  if (deps_.short_of_space()) urgency = Urgency::kShortOfSpace;
  if (settled_ && settled_->first == now.removals && settled_->second >= urgency) {
    return kGarbagePollInterval;
  }
  const SteadyTime began = std::chrono::steady_clock::now();
  const Result<bool> worked = collector_.step(urgency);
  if (!worked.ok()) {
    report(worked.error());
    failures_ = std::min(failures_ + 1, kPollsSkippedMax);
    return failures_ * kGarbagePollInterval;
  }
  failures_ = 0;
  if (!*worked) {
    settled_.emplace(now.removals, urgency);
    return kGarbagePollInterval;
  }
  const Duration took = std::chrono::steady_clock::now() - began;
  if (urgency == Urgency::kBusy)
    return std::clamp(kRestsPerStep * took, kGarbagePollInterval, kRestMax);
  // Pause while deletes continue: data copied now may soon be garbage.
  const bool deleting = deps_.collector.index.activity().removals != now.removals;
  return deleting ? kGarbagePollInterval : Duration();
}

void Reclaimer::work() {
  pthread_setname_np(pthread_self(), "reclaimer");
  own_thread_.check();
  {
    UniqueLock lock(mutex_);
    work_changed_.wait(lock, [this]() REQUIRES(mutex_) { return begun_ || stopping_; });
  }
  const auto now = [] { return std::chrono::steady_clock::now(); };
  SteadyTime may_merge = now();
  SteadyTime next_poll = now() + kGarbagePollInterval;
  const auto merge_is_due = [&]() REQUIRES(mutex_) { return to_merge_ && now() >= may_merge; };
  for (;;) {
    bool squeeze = false;
    std::optional<Range> merge;
    {
      UniqueLock lock(mutex_);
      work_changed_.wait_until(lock, next_poll, [&]() REQUIRES(mutex_) {
        return stopping_ || squeeze_requested_ || merge_is_due();
      });
      if (stopping_) return;
      squeeze = std::exchange(squeeze_requested_, false);
      if (merge_is_due()) merge = std::exchange(to_merge_, std::nullopt);
    }
    if (merge) {
      const SteadyTime began = now();
      report(collector_.merge_rows(merge->from, merge->to));
      may_merge = now() + kRestsPerMerge * (now() - began);
    }
    if (squeeze) {
      report(collector_.squeeze());
      settled_.reset();
    }
    if (squeeze || now() >= next_poll) {
      const Duration wait = poll_garbage();
      next_poll = now() + wait;
    }
  }
}

}  // namespace strata::drive
