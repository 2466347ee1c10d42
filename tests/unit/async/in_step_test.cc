#include "common/runtime/async/lockstep.h"

#include <gtest/gtest.h>

#include <string>

#include "common/runtime/async/event_loop.h"

namespace strata::async {
namespace {

detail::Detached take_three_steps(char name, std::string& trail) {
  for (int step = 0; step < 3; ++step) {
    trail += name;
    co_await lockstep();
  }
  trail += '.';
}

TEST(InStep, tasks_of_one_turn_take_turns_and_all_end_before_the_next) {
  auto loop = EventLoop::create().value();
  std::string trail;
  loop->post([&] {
    loop->post([&] {
      trail += '|';
      take_three_steps('c', trail);
      loop->stop();
    });
    take_three_steps('a', trail);
  });
  loop->post([&] { take_three_steps('b', trail); });
  ASSERT_TRUE(loop->run().ok());
  EXPECT_EQ(trail, "ababab..|ccc.");
}

TEST(InStep, does_nothing_off_a_loop) {
  std::string trail;
  take_three_steps('a', trail);
  EXPECT_EQ(trail, "aaa.");
}

}  // namespace
}  // namespace strata::async
