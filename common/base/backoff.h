// Backoff: pauses between attempts, which double up to a limit.
#pragma once

#include <algorithm>
#include <utility>

#include "common/base/deadline.h"

namespace strata {

class Backoff {
 public:
  constexpr Backoff(Duration first, Duration longest) noexcept
      : first_(first), longest_(longest), next_(first) {}

  [[nodiscard]] Duration next() noexcept {
    return std::exchange(next_, std::min(2 * next_, longest_));
  }
  void reset() noexcept { next_ = first_; }

 private:
  Duration first_;
  Duration longest_;
  Duration next_;
};

}  // namespace strata
