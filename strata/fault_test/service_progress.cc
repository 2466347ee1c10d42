// Measures how long a service has been quiet, and compares that with what it may be waiting for.
#include "strata/fault_test/service_progress.h"

#include <algorithm>

namespace strata::app {
namespace {

using fault_test::Skip;
using std::chrono::milliseconds;

constexpr Duration kFirstQuiet = milliseconds(1500);
constexpr Duration kQuietMargin = milliseconds(50);
// How long a consumer may work on a message without a request, while its pauses are unknown.
constexpr Duration kSilentWorkMax = milliseconds(5000);
constexpr Duration kSilentWorkMin = milliseconds(500);
// A client's back-off grows with each failure.
constexpr Duration kBackOffStep = milliseconds(1500);
constexpr uint64_t kBackOffStepsMax = 4;
// A service may write a heartbeat for ever.
constexpr Duration kRestlessMax = milliseconds(10'000);
constexpr Duration kLongPollSkipInterval = milliseconds(200);
// More than the usual maxReceiveCount, so that a message reaches its dead-letter queue.
constexpr uint64_t kBringBackRoundsMax = 12;

}  // namespace

ServiceProgress::ServiceProgress(std::optional<Duration> usual_pause, SteadyTime now)
    : quiet_min_(usual_pause ? 2 * *usual_pause + kQuietMargin : kFirstQuiet),
      work_max_(usual_pause ? kSilentWorkMin : kSilentWorkMax) {
  expect_work(now);
}

void ServiceProgress::expect_work(SteadyTime now) {
  last_step_ = last_request_ = last_skip_ = last_pending_ = now;
}

void ServiceProgress::note(const fault_test::ActivityState& state, bool workload_ended,
                           SteadyTime now) {
  if (state.requests != state_.requests || state.running) {
    if (workload_ended) longest_pause_ = std::max(longest_pause_, now - last_request_);
    last_request_ = now;
  }
  if (state.steps != state_.steps || state.running) last_step_ = now;
  if (!workload_ended || state.failures > 0 || state.backlog.total() > 0) last_pending_ = now;
  state_ = state;
}

ServiceProgress::Advice ServiceProgress::observe(const fault_test::ActivityState& state,
                                                 bool workload_ended, SteadyTime now) {
  note(state, workload_ended, now);
  if (now - last_pending_ > kRestlessMax + quiet_min_) return {.finished = true};
  const Duration quiet = quiet_for(now);
  if (state.backlog.visible > 0) {
    // A consumer of several queues may be waiting at an empty one. The workload's own long
    // polls must not end early.
    if (!workload_ended) return {};
    if (std::min<Duration>(quiet, now - last_skip_) < kLongPollSkipInterval) return {};
    last_skip_ = now;
    return {Skip::kLongPolls};
  }
  const auto steps = static_cast<int64_t>(std::min(state.failures, kBackOffStepsMax));
  if (quiet < quiet_min_ + steps * kBackOffStep) return {};
  const uint64_t hidden = workload_ended ? state.backlog.total() : state.backlog.in_flight;
  if (hidden > 0) return bring_back(workload_ended, now);
  const bool may_work = state.has_polled && !state.is_polling && quiet < kSilentWorkMax;
  return {.finished = workload_ended && !may_work};
}

ServiceProgress::Advice ServiceProgress::bring_back(bool workload_ended, SteadyTime now) {
  const fault_test::Backlog& left = state_.backlog;
  if (!state_.is_polling) return {};
  // The pauses of a service whose workload waits for it are not known.
  const Duration work = workload_ended || state_.failures > 0 ? work_max_ : kSilentWorkMax;
  if (rounds_ == 0 && left.in_flight > 0 && quiet_for(now) < work) return {};
  if (left.total() < fewest_left_) {
    fewest_left_ = left.total();
    rounds_ = 0;
  }
  if (rounds_ == kBringBackRoundsMax) return {.finished = workload_ended};
  ++rounds_;
  expect_work(now);
  return {workload_ended ? Skip::kDelays : Skip::kVisibility};
}

}  // namespace strata::app
