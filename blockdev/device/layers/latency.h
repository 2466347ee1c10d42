// Latency: the minimum duration of a request, either fixed or lognormally distributed.
//
// Thread rule: any thread.
#pragma once

#include <atomic>
#include <cstdint>

#include "common/base/fault_sampling.h"

namespace strata::layers {

using strata::kLatencyUsMax;
using strata::LatencySettings;

// The current settings, which can change while requests are in flight.
class Latency {
 public:
  void set(const LatencySettings& settings) noexcept {
    median_us_.store(settings.median_us, std::memory_order_relaxed);
    p99_us_.store(settings.p99_us, std::memory_order_relaxed);
  }
  [[nodiscard]] bool active() const noexcept {
    return median_us_.load(std::memory_order_relaxed) != 0;
  }
  [[nodiscard]] LatencySettings settings() const noexcept {
    return {median_us_.load(std::memory_order_relaxed), p99_us_.load(std::memory_order_relaxed)};
  }

 private:
  std::atomic<uint64_t> median_us_{0};
  std::atomic<uint64_t> p99_us_{0};
};

}  // namespace strata::layers
