// TokenBucket: limits background work to a rate in bytes per second.
//
// A step's cost is known only afterwards, so a step may run whenever there is no debt, and its cost
// then becomes debt.
//
// Thread rule: none of its own; the owner's lock guards it. Callers pass the time.
#pragma once

#include <cstdint>

#include "common/base/deadline.h"

namespace strata::worker {

// The most credit that builds up while idle, as time at the full rate.
inline constexpr Duration kBurst = std::chrono::seconds(1);
// Caps the debt, however large a step was.
inline constexpr Duration kDebtMax = std::chrono::hours(24);

class TokenBucket {
 public:
  // Bytes a second; 0: no limit.
  explicit TokenBucket(uint64_t rate) : rate_(rate) {}

  [[nodiscard]] uint64_t rate() const noexcept { return rate_; }
  // The debt is kept in bytes, so a higher rate pays it off sooner.
  void set_rate(uint64_t rate, SteadyTime now);
  void take(uint64_t bytes, SteadyTime now);
  // When the debt is paid off. May be in the past.
  [[nodiscard]] SteadyTime ready() const noexcept { return free_at_; }

 private:
  uint64_t rate_;
  SteadyTime free_at_{};
};

}  // namespace strata::worker
