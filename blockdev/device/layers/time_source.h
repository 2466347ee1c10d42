// TimeSource: the clock and timers of the layers. It is injected, so that tests control time.
#pragma once

#include <memory>

#include "common/base/deadline.h"
#include "common/runtime/ring/ring.h"

namespace strata::layers {

// A one-shot timer: runs its callback at or after the time that was set last.
// Thread rule: its ring's thread.
class Alarm {
 public:
  virtual ~Alarm() = default;
  virtual void set(SteadyTime due) = 0;  // replaces an earlier setting
  virtual void clear() noexcept = 0;
};

// Thread rule: from any thread.
class TimeSource {
 public:
  using Fire = void (*)(void* argument) noexcept;
  virtual ~TimeSource() = default;
  [[nodiscard]] virtual SteadyTime now() const = 0;
  // The loop outlives the alarm.
  [[nodiscard]] virtual std::unique_ptr<Alarm> make_alarm(ring::Ring& loop, Fire fire,
                                                          void* argument) = 0;
};

// Steady time, and the ring's own timers.
class SystemTimeSource final : public TimeSource {
 public:
  [[nodiscard]] SteadyTime now() const override { return std::chrono::steady_clock::now(); }
  [[nodiscard]] std::unique_ptr<Alarm> make_alarm(ring::Ring& loop, Fire fire,
                                                  void* argument) override;
};

}  // namespace strata::layers
