// ThrottleLayer's queue: holds requests until RateLimit admits them, and makes up for late timers.
#include "blockdev/device/layers/throttle_layer.h"

#include <algorithm>
#include <cerrno>

namespace strata::layers {
namespace {

class ThrottleQueue final : public LayerQueue {
 public:
  ThrottleQueue(device::BlockQueue& next, ring::Ring& ring, RateLimit& limit, TimeSource& time)
      : LayerQueue(next),
        limit_(limit),
        time_(time),
        alarm_(time.make_alarm(
            ring, [](void* self) noexcept { static_cast<ThrottleQueue*>(self)->let_through(); },
            this)) {}

  void submit(device::IoRequest& request) noexcept override {
    if (waiting_.front() == nullptr && (retired_ || !limit_.active())) return next_.submit(request);
    Shadow* const waits = shadow(request);
    if (waits == nullptr) return request.complete(request, -ENOMEM);
    const bool first = waiting_.front() == nullptr;
    waiting_.push(*waits);
    if (first) let_through();
  }

  void retire() noexcept override {
    retired_ = true;
    let_through();
  }

 private:
  // Forwards waiting requests while the rate limit admits them, then sets the alarm for the next.
  void let_through() noexcept {
    if (letting_through_) return;  // re-entered from a forwarded request's completion
    const Busy busy(*this);
    letting_through_ = true;
    const SteadyTime now = time_.now();
    SteadyTime at = count_from(now);
    while (Shadow* const front = waiting_.front()) {
      if (!retired_ && now < front->hold_until_max) {
        const SteadyTime again = limit_.admit(*front, at);
        if (again != SteadyTime::min()) {
          at = again;
          if (again <= now) continue;
          due_ = again;
          alarm_->set(std::min(again, now + ThrottleLayer::kPollInterval));
          break;
        }
      }
      waiting_.pop();
      pass(*front);
    }
    late_ = now - std::min(at, now);
    letting_through_ = false;
  }

  // The time at which requests are charged. After a late wake-up it lags the clock until the lost
  // time is made up for, which keeps the rate on a machine with busy CPUs.
  SteadyTime count_from(SteadyTime now) noexcept {
    if (due_ < now - ThrottleLayer::kOnTime) {
      late_ = std::min(late_ + (now - due_), ThrottleLayer::kLateMax);
      make_up_until_ = now + ThrottleLayer::kLateMax;
    }
    due_ = SteadyTime::max();
    if (now >= make_up_until_) late_ = Duration(0);
    return now - late_;
  }

  RateLimit& limit_;
  TimeSource& time_;
  SteadyTime due_ = SteadyTime::max();  // when the first waiting request is due
  Duration late_{0};                    // lost time still to be made up for
  SteadyTime make_up_until_ = SteadyTime::min();
  WaitQueue waiting_;
  bool letting_through_ = false;
  bool retired_ = false;
  std::unique_ptr<Alarm> alarm_;
};

}  // namespace

std::unique_ptr<LayerQueue> ThrottleLayer::open(device::BlockQueue& next, ring::Ring& ring) {
  return std::make_unique<ThrottleQueue>(next, ring, limit_, time_);
}

}  // namespace strata::layers
