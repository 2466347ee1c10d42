// LineAllowance: bounds how often the log repeats a line that clients can cause at will.
//
// Thread rule: the caller locks.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

#include "common/base/deadline.h"

namespace strata::gateway {

class LineAllowance {
 public:
  static constexpr uint64_t kLinesMax = 5;  // in a period, which begins with its first line
  static constexpr std::chrono::seconds kPeriod{60};

  // nullopt: leave this line out. Else the number of lines that were left out since the last one.
  [[nodiscard]] std::optional<uint64_t> take(SteadyTime now) noexcept {
    if (now >= period_end_) {
      period_end_ = now + kPeriod;
      written_ = 0;
    }
    if (written_ == kLinesMax) {
      ++left_out_;
      return std::nullopt;
    }
    ++written_;
    return std::exchange(left_out_, 0);
  }

 private:
  SteadyTime period_end_ = SteadyTime::min();
  uint64_t written_ = 0;
  uint64_t left_out_ = 0;
};

}  // namespace strata::gateway
