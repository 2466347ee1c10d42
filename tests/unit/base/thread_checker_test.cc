#include "common/base/thread_checker.h"

#include <gtest/gtest.h>

namespace strata {
namespace {

void check_elsewhere(const ThreadChecker& checker) {
  std::thread([&checker] { checker.check(); }).join();
}

TEST(ThreadChecker, ends_the_program_at_the_line_where_a_second_thread_checks) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const ThreadChecker checker;
  checker.check();
  checker.check();
  EXPECT_DEATH(check_elsewhere(checker), "thread_checker_test.cc:9.*belongs to another thread");
}

TEST(ThreadChecker, has_a_new_owner_after_a_detach) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  ThreadChecker checker;
  checker.check();
  checker.detach();
  check_elsewhere(checker);
  EXPECT_DEATH(checker.check(), "belongs to another thread");
}

}  // namespace
}  // namespace strata
