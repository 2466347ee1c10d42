// A worker's state transitions: waits, rate limiting and backoff after failures.
#include "common/runtime/worker/schedule.h"

#include <algorithm>

namespace strata::worker {

std::optional<SteadyTime> Schedule::due() const noexcept {
  if (paused_ || stepping_) return std::nullopt;
  return std::max(due_, bucket_.ready());
}

void Schedule::step_ended(const Result<Step>& step, SteadyTime now) {
  stepping_ = false;
  const bool woken = std::exchange(woken_, false);
  if (!step.ok()) {
    more_ = false;
    reason_ = step.error().to_string();
    ++failures_;
    due_ = now + backoff_.next();
    return;
  }
  failures_ = 0;
  backoff_.reset();
  reason_.clear();
  bytes_ += step->bytes;
  bucket_.take(step->bytes, now);
  more_ = step->more;
  due_ = now;
  if (!step->more && !woken) due_ += std::clamp(step->wait, Duration::zero(), kWaitMax);
}

void Schedule::wake(SteadyTime now) noexcept {
  if (stepping_) woken_ = true;
  due_ = std::min(due_, now);
}

State Schedule::state() const noexcept {
  if (paused_) return State::kPaused;
  if (failures_ > 0) return State::kFailed;
  return stepping_ || more_ ? State::kRunning : State::kIdle;
}

}  // namespace strata::worker
