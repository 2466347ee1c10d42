// PauseLayer: stalls I/O. While its time window is open, requests neither reach the disk nor fail;
// afterwards they resume in order.
#pragma once

#include <atomic>

#include "blockdev/device/layers/fault_target.h"

namespace strata::layers {

struct PauseSettings {
  FaultTarget on = FaultTarget::kAny;
  Window window = {};
  bool operator==(const PauseSettings&) const = default;
};

class PauseLayer final : public Layer {
 public:
  // The end of a pause is seen by waiting requests within this time.
  static constexpr Duration kPollInterval = std::chrono::milliseconds(5);

  PauseLayer(const PauseSettings& settings, TimeSource& time, SteadyTime since) noexcept
      : on_(settings.on), schedule_(settings.window, time, since), time_(time) {}
  [[nodiscard]] std::unique_ptr<LayerQueue> open(device::BlockQueue& next,
                                                 ring::Ring& ring) override;
  // Ends the pause for good.
  void release() noexcept { released_ = true; }

 private:
  friend class PauseQueue;
  [[nodiscard]] bool holds() const { return !released_ && schedule_.is_open(); }

  const FaultTarget on_;
  const TimedWindow schedule_;
  TimeSource& time_;
  std::atomic<bool> released_{false};
};

}  // namespace strata::layers
