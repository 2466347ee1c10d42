// SettableClock: the real time, or that of a test process which has frozen or shifted its own.
// Steady time is always real, so that no wait or timeout is affected.
//
// Thread rule: any thread.
#pragma once

#include <atomic>
#include <chrono>

#include "common/runtime/io/clock.h"

namespace strata::io {

class SettableClock final : public Clock {
 public:
  // `real` outlives this.
  explicit SettableClock(const Clock& real) : real_(real) {}

  [[nodiscard]] SteadyTime steady_now() const override { return real_.steady_now(); }
  [[nodiscard]] WallTime wall_now() const override {
    const WallTime frozen = frozen_.load();
    return frozen != kRunning ? frozen : real_.wall_now() + shift_.load();
  }

  void freeze(WallTime at) noexcept { frozen_ = at; }
  // Lets it run at this distance from the real time.
  void run(std::chrono::milliseconds shift) noexcept {
    shift_ = shift;
    frozen_ = kRunning;
  }

 private:
  static constexpr WallTime kRunning = WallTime::min();

  const Clock& real_;
  std::atomic<WallTime> frozen_{kRunning};
  std::atomic<std::chrono::milliseconds> shift_{std::chrono::milliseconds(0)};
};

}  // namespace strata::io
