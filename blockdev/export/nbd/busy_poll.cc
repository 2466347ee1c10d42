// BusyPoll: counts requests, and backs off from polls that find nothing.
#include "blockdev/export/nbd/busy_poll.h"

#include <algorithm>
#include <utility>

namespace strata::nbd {

void BusyPoll::request_begun() noexcept {
  single_requests_ = requests_ == 0 ? std::min(single_requests_ + 1, kSingleRequestsMin) : 0;
  ++requests_;
  wait_ended_ = true;
}

void BusyPoll::requests_ended(uint32_t count) noexcept {
  requests_ -= count;
  wait_ended_ = true;
}

bool BusyPoll::polls(SteadyTime now) noexcept {
  const bool in_time = now <= window_end_;
  if (polling_ != nullptr && (wait_ended_ || !in_time)) end_poll(in_time);
  if (std::exchange(wait_ended_, false)) begin_wait(now);
  return polling_ != nullptr;
}

void BusyPoll::end_poll(bool in_time) noexcept {
  Backoff& backoff = *std::exchange(polling_, nullptr);
  if (in_time) {
    backoff.skips /= 2;
  } else {
    backoff.skips_left = backoff.skips;
    backoff.skips = std::min(2 * backoff.skips + 1, kSkipsMax);
  }
}

void BusyPoll::begin_wait(SteadyTime now) noexcept {
  if (single_requests_ < kSingleRequestsMin) return;
  Backoff& backoff = requests_ == 0 ? backoffs_[0] : backoffs_[1];
  if (backoff.skips_left > 0) {
    --backoff.skips_left;
    return;
  }
  polling_ = &backoff;
  window_end_ = now + kWindow;
}

}  // namespace strata::nbd
