#include <gtest/gtest.h>
#include <unistd.h>

#include <csignal>

#include "strata/serve/process.h"

namespace strata::app {
namespace {

[[noreturn]] void drain_after_two_signals(std::chrono::milliseconds echo) {
  StopSignals signals(echo);
  kill(getpid(), SIGTERM);
  if (signals.wait() != SIGTERM) _exit(9);
  kill(getpid(), SIGTERM);
  signals.exit_hard_after(std::chrono::seconds(0));
  while (true) pause();
}

TEST(SignalEcho, is_no_second_signal) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_EXIT(drain_after_two_signals(std::chrono::hours(1)), ::testing::ExitedWithCode(1),
              "the drain took too long");
  EXPECT_EXIT(drain_after_two_signals(std::chrono::hours(0)), ::testing::ExitedWithCode(1),
              "second signal");
}

}  // namespace
}  // namespace strata::app
