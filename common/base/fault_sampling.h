// Seeded, reproducible sampling of injected faults and latencies, for volumes and requests.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>

#include "common/base/deadline.h"

namespace strata {

// One step of the generator SplitMix64: the bits of `state` mixed.
[[nodiscard]] uint64_t mix_bits(uint64_t state) noexcept;

// Selects which of the requests that match a fault are hit by it.
struct FaultOdds {
  uint32_t per_million = 1'000'000;  // probability
  uint64_t seed = 1;
  uint64_t after = 0;  // the number of requests to skip first
  uint64_t times = 0;  // the maximum number of hits; 0: no limit
};

// Whether the n-th request is hit follows from the seed and n alone. Thread rule: any thread.
class FaultTrigger {
 public:
  explicit FaultTrigger(const FaultOdds& odds) noexcept : odds_(odds) {}
  // Counts a request. On a hit, returns a random number derived from the seed.
  [[nodiscard]] std::optional<uint64_t> roll() noexcept;
  [[nodiscard]] uint64_t rolls() const noexcept { return rolls_.load(std::memory_order_relaxed); }
  [[nodiscard]] uint64_t hits() const noexcept { return hits_.load(std::memory_order_relaxed); }
  // Goes on where a trigger with the same odds had these counts. Call it before the first roll().
  void continue_from(uint64_t earlier_rolls, uint64_t earlier_hits) noexcept {
    rolls_ = earlier_rolls;
    hits_ = earlier_hits;
  }

 private:
  const FaultOdds odds_;
  std::atomic<uint64_t> rolls_{0};
  std::atomic<uint64_t> hits_{0};
};

inline constexpr uint64_t kLatencyUsMax = 60'000'000;

// How long a request takes: fixed or lognormal, as on disks and networks.
struct LatencySettings {
  uint64_t median_us = 0;  // 0: none
  uint64_t p99_us = 0;     // 0 or equal to the median: the latency is fixed
  bool operator==(const LatencySettings&) const = default;
};

// Repeatable from its seed. Thread rule: one thread.
class LatencySampler {
 public:
  explicit LatencySampler(uint64_t seed) noexcept : state_(seed) {}
  [[nodiscard]] Duration sample(const LatencySettings& settings) noexcept;

 private:
  [[nodiscard]] double uniform() noexcept;  // in (0, 1]
  uint64_t state_;
};

}  // namespace strata
