// FaultLayer: injects I/O errors and data corruption, reproducibly from a seed.
//
//   error     the request fails with EIO and does not reach the disk
//   no-space  the same with ENOSPC
//   torn      a write: only its beginning arrives, in whole sectors, and it fails with EIO
//   lost      a write, trim or flush: reports success, and does not reach the disk
//   flip      a read: reports success, and one bit of its data is wrong
//
// Whether the n-th matching request is hit depends only on the seed and n.
#pragma once

#include <cstdint>
#include <optional>

#include "blockdev/device/layers/fault_target.h"
#include "common/base/fault_sampling.h"

namespace strata::layers {

enum class FaultEffect : uint8_t { kError, kNoSpace, kTorn, kLost, kFlip };

struct FaultSettings {
  FaultTarget on = FaultTarget::kAny;  // write: write zeroes too
  FaultEffect effect = FaultEffect::kError;
  uint32_t per_million = 1'000'000;  // probability
  uint64_t seed = 1;
  uint64_t after = 0;  // matching requests to skip first
  uint64_t times = 0;  // the maximum number of hits; 0: no limit
  uint64_t from = 0;   // requests that touch [from, to) only; flushes always match
  uint64_t to = ~uint64_t{0};
  Window window = {};
  bool operator==(const FaultSettings&) const = default;
};

class FaultLayer final : public Layer {
 public:
  // Writes tear at multiples of 512 bytes, or of block_bytes_min if that is more.
  FaultLayer(const FaultSettings& settings, const TimeSource& time, SteadyTime since,
             uint32_t block_bytes_min) noexcept
      : settings_(settings),
        block_bytes_min_(block_bytes_min),
        schedule_(settings.window, time, since),
        trigger_({settings.per_million, settings.seed, settings.after, settings.times}) {}
  [[nodiscard]] std::unique_ptr<LayerQueue> open(device::BlockQueue& next,
                                                 ring::Ring& ring) override;
  [[nodiscard]] device::Capabilities over(device::Capabilities next) const noexcept override;
  // Requests that were hit.
  [[nodiscard]] uint64_t hits() const noexcept { return trigger_.hits(); }

 private:
  friend class FaultQueue;
  // Counts the request. If it is hit, returns a random number derived from the seed.
  [[nodiscard]] std::optional<uint64_t> decide(const device::IoRequest& request) noexcept;

  const FaultSettings settings_;
  const uint64_t block_bytes_min_;
  const TimedWindow schedule_;
  FaultTrigger trigger_;
};

}  // namespace strata::layers
