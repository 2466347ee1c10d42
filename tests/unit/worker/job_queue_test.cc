// JobQueue, Jobs and Backoff. A pause of an hour stands for one that never ends.
#include "common/runtime/worker/job_queue.h"

#include <gtest/gtest.h>

#include <future>

#include "common/runtime/worker/jobs.h"
#include "tests/support/no_threads.h"

namespace strata::worker {
namespace {

constexpr Backoff kNoPauses({}, {});
constexpr Backoff kEndlessPauses(std::chrono::hours(1), std::chrono::hours(1));

// For a queue with one thread: returns once the jobs that are due now have run.
void run_due_jobs(JobQueue& queue) {
  const auto reached = std::make_shared<std::promise<void>>();
  const std::future<void> done = reached->get_future();
  ASSERT_TRUE(queue.post([reached] { reached->set_value(); }).ok());
  done.wait();
}

TEST(Backoff, doubles_up_to_its_limit_and_begins_again) {
  Backoff pauses(Duration(3), Duration(10));
  for (const int expected : {3, 6, 10, 10}) EXPECT_EQ(pauses.next().count(), expected);
  pauses.reset();
  EXPECT_EQ(pauses.next().count(), 3);
}

TEST(JobQueue, a_stop_finishes_posted_jobs_in_order_and_drops_periodic_ones) {
  std::string ran;
  JobQueue queue("test");
  ASSERT_TRUE(queue.every(std::chrono::hours(1), [&] { ran += '!'; }).ok());
  for (const char name : {'a', 'b', 'c'}) ASSERT_TRUE(queue.post([&, name] { ran += name; }).ok());
  queue.stop();
  EXPECT_EQ(ran, "abc");
  EXPECT_EQ(queue.post([] {}).error().code, Code::kClosed);
}

TEST(JobQueue, a_job_that_blocks_leaves_the_other_threads_free) {
  std::promise<void> second;
  const std::future<void> second_ran = second.get_future();
  JobQueue queue("test", 2);
  EXPECT_TRUE(queue.post([&] { second_ran.wait(); }).ok());
  EXPECT_TRUE(queue.post([&] { second.set_value(); }).ok());
}

TEST(JobQueue, retries_end_with_success_and_periodic_jobs_go_on) {
  int attempts = 0;
  int ticks = 0;
  JobQueue queue("test", 1, JobQueue::IdleThreads::kEnd);
  ASSERT_TRUE(queue.retry("a", kNoPauses, [&] { return ++attempts >= 3; }).ok());
  ASSERT_TRUE(queue.every({}, [&] { ++ticks; }).ok());
  for (int i = 0; i < 10; ++i) run_due_jobs(queue);
  queue.stop();
  EXPECT_EQ(attempts, 3);
  EXPECT_GE(ticks, 5);
}

TEST(JobQueue, a_key_that_comes_again_ends_its_pause) {
  int attempts = 0;
  JobQueue queue("test");
  for (int round = 1; round <= 3; ++round) {
    if (round == 3) queue.clear();
    ASSERT_TRUE(queue.retry("a", kEndlessPauses, [&] { return ++attempts < 0; }).ok());
    run_due_jobs(queue);
    EXPECT_EQ(attempts, round);
  }
}

TEST(JobQueue, a_key_that_comes_during_its_attempt_runs_once_more) {
  int attempts = 0;
  std::function<bool()> attempt;
  JobQueue queue("test");
  attempt = [&] {
    return ++attempts > 1 || (queue.retry("a", kEndlessPauses, attempt).ok() &&
                              queue.retry("a", kEndlessPauses, attempt).ok());
  };
  ASSERT_TRUE(queue.retry("a", kEndlessPauses, attempt).ok());
  for (int i = 0; i < 3; ++i) run_due_jobs(queue);
  EXPECT_EQ(attempts, 2);
}

TEST(JobQueue, without_a_thread_a_post_is_refused_and_a_retry_waits) {
  int runs = 0;
  JobQueue queue("test");
  {
    const tests::NoThreads none;
    EXPECT_EQ(queue.post([&] { runs += 10; }).error().code, Code::kBusy);
    EXPECT_EQ(queue.retry("a", kNoPauses, [&] { return ++runs > 0; }).error().code, Code::kBusy);
  }
  run_due_jobs(queue);
  EXPECT_EQ(runs, 1);
}

TEST(Jobs, are_limited_found_while_they_run_and_cancelled) {
  const auto until_cancelled = [](JobProgress& progress) -> Result<std::string> {
    while (!progress.cancelled) std::this_thread::yield();
    return std::string("cancelled");
  };
  Jobs jobs("test.failed");
  for (size_t i = 0; i < kJobsMax; ++i) ASSERT_TRUE(jobs.begin("old", until_cancelled).ok());
  EXPECT_EQ(jobs.begin("more", until_cancelled).error().code, Code::kBusy);
  jobs.clear();
  const uint64_t id = jobs.begin("new", until_cancelled).value();
  EXPECT_FALSE(jobs.find_running("old"));
  EXPECT_EQ(jobs.find_running("new").value_or(JobStatus()).id, id);
  jobs.stop();
  EXPECT_FALSE(jobs.find_running("new"));
  EXPECT_EQ(jobs.show(id)->message, "cancelled");
}

}  // namespace
}  // namespace strata::worker
