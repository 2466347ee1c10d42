#include "common/runtime/async/blocking_pool.h"

#include <gtest/gtest.h>

#include <chrono>
#include <future>

namespace strata::async {
namespace {

class FunctionJob final : public BlockingPool::Job {
 public:
  explicit FunctionJob(std::function<void()> function) : function_(std::move(function)) {}
  void execute() noexcept override { function_(); }

 private:
  std::function<void()> function_;
};

TEST(BlockingPool, jobs_that_hang_do_not_keep_others_from_running) {
  std::promise<void> disk_answers;
  const std::shared_future<void> answer = disk_answers.get_future().share();
  FunctionJob hanging([&] { answer.wait(); });
  FunctionJob hanging_too([&] { answer.wait(); });
  std::promise<void> ran;
  FunctionJob other([&] { ran.set_value(); });
  BlockingPool pool("test", 2);
  pool.enqueue(hanging);
  pool.enqueue(hanging_too);
  pool.enqueue(other);
  EXPECT_EQ(ran.get_future().wait_for(std::chrono::seconds(30)), std::future_status::ready);
  disk_answers.set_value();
}

}  // namespace
}  // namespace strata::async
