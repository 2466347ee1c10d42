#include "common/runtime/async/take_memory.h"

#include <gtest/gtest.h>

#include <chrono>
#include <thread>

#include "common/runtime/async/event_loop.h"
#include "common/runtime/async/when_all.h"

namespace strata::async {
namespace {

using namespace std::chrono_literals;

Task<uint64_t> take_and_hold(MemoryAccount& account, uint64_t bytes, Duration patience) {
  Result<MemoryLease> memory = co_await take_memory(&account, bytes, patience);
  co_return memory.ok() ? memory->bytes() : 0;
}

template <typename T>
T run(Task<T> task) {
  auto loop = EventLoop::create().value();
  return run_until_complete(*loop, std::move(task)).value();
}

TEST(TakeMemory, who_finds_none_waits_until_another_thread_gives_some_back) {
  MemoryAccount account(kMiB);
  ASSERT_TRUE(account.take(kMiB));
  std::thread giver([&account] {
    while (account.waits() == 0) std::this_thread::yield();
    account.give_back(kMiB);
  });
  EXPECT_EQ(run(take_and_hold(account, 128 * kKiB, 60s)), 128 * kKiB);
  giver.join();
  EXPECT_EQ(account.taken(), 0U);
}

TEST(TakeMemory, patience_ends) {
  MemoryAccount account(kMiB);
  ASSERT_TRUE(account.take(kMiB));
  EXPECT_EQ(run(take_and_hold(account, 128 * kKiB, 10ms)), 0U);
  EXPECT_EQ(account.refusals(), 1U);
  EXPECT_FALSE(account.is_short());
}

TEST(TakeMemory, nobody_gets_more_than_a_part_and_little_is_not_counted) {
  MemoryAccount account(kMiB);
  EXPECT_EQ(run(take_and_hold(account, 100 * kMiB, 60s)), kMiB / kMemoryShareMax);
  EXPECT_EQ(run(take_and_hold(account, MemoryAccount::kCountedBytesMin - 1, 60s)), 0U);
  EXPECT_EQ(account.refusals(), 0U);
}

}  // namespace
}  // namespace strata::async
