// Selects the requests that an injected fault applies to, by operation and by time window.
#pragma once

#include <chrono>
#include <cstdint>
#include <utility>

#include "blockdev/device/layers/layer.h"
#include "blockdev/device/layers/time_source.h"

namespace strata::layers {

enum class FaultTarget : uint8_t { kRead, kWrite, kFlush, kTrim, kAny };

[[nodiscard]] inline bool is_target(FaultTarget target, device::Op op) noexcept {
  using device::Op;
  switch (target) {
    case FaultTarget::kRead:
      return op == Op::kRead;
    case FaultTarget::kWrite:
      return op == Op::kWrite || op == Op::kWriteZeroes;
    case FaultTarget::kFlush:
      return op == Op::kFlush;
    case FaultTarget::kTrim:
      return op == Op::kTrim;
    case FaultTarget::kAny:
      return op == Op::kRead || op == Op::kFlush || changes(op);
  }
  return false;
}

// The period in which a layer is active, relative to when the layers were set.
struct Window {
  static constexpr uint64_t kUsMax = uint64_t{24} * 3600 * 1'000'000;
  uint64_t start_us = 0;
  uint64_t for_us = 0;    // 0: from then on
  uint64_t every_us = 0;  // 0: once; else longer than for_us

  [[nodiscard]] bool is_open(Duration elapsed) const noexcept {
    const int64_t us = std::chrono::duration_cast<std::chrono::microseconds>(elapsed).count();
    if (std::cmp_less(us, start_us)) return false;
    const uint64_t within = static_cast<uint64_t>(us) - start_us;
    return for_us == 0 || (every_us == 0 ? within : within % every_us) < for_us;
  }
  bool operator==(const Window&) const = default;
};

// A Window bound to a clock and a start time. Thread rule: any thread.
class TimedWindow {
 public:
  // `time` must outlive this.
  TimedWindow(const Window& window, const TimeSource& time, SteadyTime since) noexcept
      : window_(window), time_(time), since_(since) {}
  [[nodiscard]] bool is_open() const {
    return window_ == Window{} || window_.is_open(time_.now() - since_);
  }

 private:
  Window window_;
  const TimeSource& time_;
  SteadyTime since_;
};

}  // namespace strata::layers
