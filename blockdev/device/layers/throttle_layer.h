// ThrottleLayer: requests wait until the rate limit lets them through, in the order of their
// arrival on each queue. The limit is shared by the queues, and may change while requests wait.
#pragma once

#include "blockdev/device/layers/layer.h"
#include "blockdev/device/layers/rate_limit.h"
#include "blockdev/device/layers/time_source.h"

namespace strata::layers {

class ThrottleLayer final : public Layer {
 public:
  // limit and time outlive the layer.
  ThrottleLayer(RateLimit& limit, TimeSource& time) noexcept : limit_(limit), time_(time) {}
  [[nodiscard]] std::unique_ptr<LayerQueue> open(device::BlockQueue& next,
                                                 ring::Ring& ring) override;
  // A change of the limit is seen by waiting requests within this time.
  static constexpr Duration kPollInterval = std::chrono::milliseconds(50);
  // After a late wake-up, the queue makes up for at most this much lost time, within the same
  // period. This is in addition to the 15 ms that a bucket absorbs.
  static constexpr Duration kLateMax = std::chrono::milliseconds(100);
  // A wake-up that is at most this late counts as on time: the bucket absorbs it.
  static constexpr Duration kOnTime = std::chrono::milliseconds(1);

 private:
  RateLimit& limit_;
  TimeSource& time_;
};

}  // namespace strata::layers
