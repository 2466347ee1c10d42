#include "common/base/memory_account.h"

#include <gtest/gtest.h>

#include <atomic>
#include <thread>
#include <vector>

namespace strata {
namespace {

struct Waiter final : MemoryAccount::Waiter {
  void granted() noexcept override { ++grants; }
  int grants = 0;
};

TEST(MemoryAccount, what_is_taken_is_missing_until_it_is_given_back) {
  MemoryAccount account(10 * kMiB);
  EXPECT_TRUE(account.take(6 * kMiB));
  EXPECT_FALSE(account.take(5 * kMiB));
  EXPECT_TRUE(account.take(4 * kMiB));
  EXPECT_EQ(account.taken(), 10 * kMiB);
  account.give_back(5 * kMiB);
  EXPECT_TRUE(account.take(5 * kMiB));
}

TEST(MemoryAccount, who_can_do_without_leaves_a_quarter_to_the_others) {
  MemoryAccount account(8 * kMiB);
  EXPECT_TRUE(account.take_spare(6 * kMiB));
  EXPECT_FALSE(account.take_spare(1));
  EXPECT_TRUE(account.take(2 * kMiB));
}

TEST(MemoryAccount, the_limit_is_passed_once_by_who_must_go_on) {
  MemoryAccount account(8 * kMiB);
  ASSERT_TRUE(account.take(8 * kMiB));
  EXPECT_TRUE(account.take_over_limit(4 * kMiB));
  EXPECT_FALSE(account.take_over_limit(1));
  account.give_back(4 * kMiB);
  EXPECT_TRUE(account.take_over_limit(1));
}

TEST(MemoryAccount, those_who_wait_are_served_in_turn_and_nobody_passes_them) {
  MemoryAccount account(10 * kMiB);
  ASSERT_TRUE(account.take(10 * kMiB));
  Waiter first;
  Waiter second;
  account.wait(first, 4 * kMiB);
  account.wait(second, kMiB);
  EXPECT_TRUE(account.is_short());
  account.give_back(2 * kMiB);
  // There is room for the second one, but the first one was there before.
  EXPECT_EQ(second.grants, 0);
  EXPECT_FALSE(account.take(kMiB));
  account.give_back(2 * kMiB);
  EXPECT_EQ(first.grants, 1);
  EXPECT_EQ(second.grants, 0);
  account.give_back(kMiB);
  EXPECT_EQ(second.grants, 1);
  EXPECT_EQ(account.taken(), 10 * kMiB);
  EXPECT_FALSE(account.is_short());
}

TEST(MemoryAccount, who_gives_up_makes_room_for_the_next) {
  MemoryAccount account(10 * kMiB);
  ASSERT_TRUE(account.take(9 * kMiB));
  Waiter large;
  Waiter small;
  account.wait(large, 5 * kMiB);
  account.wait(small, kMiB);
  EXPECT_EQ(small.grants, 0);
  EXPECT_TRUE(account.cancel(large));
  EXPECT_EQ(small.grants, 1);
  EXPECT_FALSE(account.cancel(small)) << "it has been served";
  EXPECT_EQ(large.grants, 0);
  EXPECT_EQ(account.refusals(), 1U);
}

TEST(MemoryAccount, what_others_hold_leaves_less_but_never_nothing) {
  MemoryAccount account(100 * kMiB);
  account.set_untracked(60 * kMiB);
  EXPECT_EQ(account.capacity(), 40 * kMiB);
  account.set_untracked(500 * kMiB);
  EXPECT_EQ(account.capacity(), 25 * kMiB);
  ASSERT_TRUE(account.take(25 * kMiB));
  Waiter waiter;
  account.wait(waiter, kMiB);
  EXPECT_EQ(waiter.grants, 0);
  account.set_untracked(0);
  EXPECT_EQ(waiter.grants, 1);
}

TEST(MemoryAccount, a_lease_gives_back_what_it_has_left) {
  MemoryAccount account(kMiB);
  {
    ASSERT_TRUE(account.take(64 * kKiB));
    MemoryLease lease(account, 64 * kKiB);
    EXPECT_TRUE(lease.grow_to(&account, 128 * kKiB));
    EXPECT_FALSE(lease.grow_to(&account, 2 * kMiB));
    MemoryLease moved = std::move(lease);
    moved.shrink_to(32 * kKiB);
    EXPECT_EQ(account.taken(), 32 * kKiB);
  }
  EXPECT_EQ(account.taken(), 0U);
}

// Every waiter is served although givers and waiters meet at any time.
TEST(MemoryAccount, no_waiter_is_forgotten_when_many_take_and_give_at_once) {
  MemoryAccount account(4);
  constexpr int kThreads = 4;
  constexpr int kRounds = 20'000;
  struct Sleeper final : MemoryAccount::Waiter {
    void granted() noexcept override {
      there.store(true);
      there.notify_one();
    }
    std::atomic<bool> there{false};
  };
  std::vector<std::thread> threads;
  for (int t = 0; t < kThreads; ++t) {
    threads.emplace_back([&account] {
      for (int i = 0; i < kRounds; ++i) {
        if (!account.take(3)) {
          Sleeper sleeper;
          account.wait(sleeper, 3);
          sleeper.there.wait(false);
        }
        account.give_back(3);
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(account.taken(), 0U);
  EXPECT_FALSE(account.is_short());
}

}  // namespace
}  // namespace strata
