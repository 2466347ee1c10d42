// TokenBucket: a lock-free rate limiter with burst capacity, shared by all queues of a volume.
//
// Its state is one number: the time at which the bucket will be full. A request is admitted while
// the bucket is not empty, and may leave it in debt, so a request larger than the bucket passes
// too. Tokens accumulate during a late wake-up, up to the capacity, so the rate is exact over time.
//
// Thread rule: from any thread.
#pragma once

#include <atomic>
#include <cstdint>

#include "common/base/deadline.h"

namespace strata::layers {

class TokenBucket {
 public:
  // per_second 0: no limit. `tokens`: the capacity. Changing the rate does not refund used tokens.
  // A bucket starts full.
  void set_rate(uint64_t per_second, uint64_t tokens, SteadyTime now) noexcept;
  [[nodiscard]] bool limits() const noexcept {
    return per_second_.load(std::memory_order_relaxed) != 0;
  }
  // Takes the tokens and returns SteadyTime::min(), or takes none and returns the time to retry.
  [[nodiscard]] SteadyTime take(uint64_t tokens, SteadyTime now) noexcept;
  // Refunds the tokens of a take().
  void give_back(uint64_t tokens) noexcept;
  // Tokens that are there now; 0 while in debt.
  [[nodiscard]] uint64_t level(SteadyTime now) const noexcept;

 private:
  [[nodiscard]] int64_t time_of(uint64_t tokens) const noexcept;

  std::atomic<uint64_t> per_second_{0};
  std::atomic<int64_t> capacity_ns_{0};
  std::atomic<int64_t> full_at_ns_{INT64_MIN / 4};
};

}  // namespace strata::layers
