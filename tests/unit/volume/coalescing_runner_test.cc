// CoalescingRunner on a system that has run out of threads.
#include "blockdev/volume/coalescing_runner.h"

#include <gtest/gtest.h>

#include "tests/support/no_threads.h"

namespace strata::volume {
namespace {

TEST(CoalescingRunner, each_wait_gets_a_new_run_and_needs_no_new_thread) {
  int runs = 0;
  CoalescingRunner runner([&runs] {
    ++runs;
    return Status();
  });
  const tests::NoThreads none;
  for (int round = 1; round <= 3; ++round) {
    const std::optional<Status> outcome = runner.await(Deadline::after(std::chrono::hours(1)));
    ASSERT_TRUE(outcome && outcome->ok());
    EXPECT_EQ(runs, round);
  }
}

}  // namespace
}  // namespace strata::volume
