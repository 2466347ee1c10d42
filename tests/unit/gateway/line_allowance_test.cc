// The bound on a repeated line of the log.
#include "common/gateway/line_allowance.h"

#include <gtest/gtest.h>

namespace strata::gateway {
namespace {

TEST(LineAllowance, the_next_period_has_lines_again_and_counts_those_left_out) {
  LineAllowance allowance;
  SteadyTime now;
  for (const uint64_t left_out : {0U, 2U, 2U}) {
    EXPECT_EQ(allowance.take(now), left_out);
    for (uint64_t i = 1; i < LineAllowance::kLinesMax; ++i) EXPECT_EQ(allowance.take(now), 0U);
    EXPECT_EQ(allowance.take(now), std::nullopt);
    now += LineAllowance::kPeriod;
    EXPECT_EQ(allowance.take(now - std::chrono::seconds(1)), std::nullopt);
  }
}

}  // namespace
}  // namespace strata::gateway
