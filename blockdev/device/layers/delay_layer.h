// DelayLayer: adds a minimum latency to requests. The disk works during the delay, so a request
// takes the longer of the two times. It delays every request, including flushes, as a network
// would, or only the requests that a SpikeSettings selects.
#pragma once

#include <atomic>
#include <memory>
#include <utility>

#include "blockdev/device/layers/fault_target.h"
#include "blockdev/device/layers/latency.h"

namespace strata::layers {

// A latency that only some requests have.
struct SpikeSettings {
  LatencySettings latency = {};
  FaultTarget on = FaultTarget::kAny;
  uint32_t per_million = 1'000'000;
  uint64_t seed = 1;
  Window window = {};
  bool operator==(const SpikeSettings&) const = default;
};

// Selects the requests that get a latency spike. Thread rule: any thread.
class SpikeSelector {
 public:
  SpikeSelector(const SpikeSettings& settings, const TimeSource& time, SteadyTime since) noexcept
      : on_(settings.on),
        schedule_(settings.window, time, since),
        trigger_({.per_million = settings.per_million, .seed = settings.seed}) {}
  [[nodiscard]] bool hits(device::Op op) {
    return is_target(on_, op) && schedule_.is_open() && trigger_.roll().has_value();
  }

 private:
  const FaultTarget on_;
  const TimedWindow schedule_;
  FaultTrigger trigger_;
};

class DelayLayer final : public Layer {
 public:
  // latency and time outlive the layer. The n-th queue's random numbers follow from the seed.
  DelayLayer(const Latency& latency, TimeSource& time, uint64_t seed,
             std::unique_ptr<SpikeSelector> choice = nullptr) noexcept
      : latency_(latency), time_(time), seed_(seed), choice_(std::move(choice)) {}
  [[nodiscard]] std::unique_ptr<LayerQueue> open(device::BlockQueue& next,
                                                 ring::Ring& ring) override;
  // Switching the latency off is seen by waiting requests within this time.
  static constexpr Duration kPollInterval = std::chrono::milliseconds(50);

 private:
  const Latency& latency_;
  TimeSource& time_;
  const uint64_t seed_;
  const std::unique_ptr<SpikeSelector> choice_;  // null: every request
  std::atomic<uint64_t> queues_{0};
};

}  // namespace strata::layers
