// When a snapshot's copying pauses: against simulated clients, in simulated time.
#include "blockdev/volume/snapshot/pacer.h"

#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <memory>
#include <thread>
#include <vector>

#include "blockdev/volume/snapshot/copier_throttle.h"

namespace strata::snapshot {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

struct PacedLoad {
  double in_pause = 0;  // requests a second
  double in_work = 0;
  bool held = false;  // every write waits for old data to be kept
  bool writing = true;
};

class PaceTest : public ::testing::Test {
 protected:
  struct Outcome {
    double speed = 0;   // of the clients
    double worked = 0;  // the share of the time without a pause
  };
  void begin(double speed) {
    const ClientActivity from = now_;
    pass(milliseconds(100), speed, {});
    pace_ = Pacer(from, now_);
  }
  Outcome run(Duration length, const PacedLoad& load, Duration round = milliseconds(20)) {
    const ClientActivity from = now_;
    Duration worked{};
    while (now_.at - from.at < length) {
      pass(round, load.in_work, load);
      worked += round;
      if (!pace_.pause_is_due(now_)) continue;
      const Duration pause = pace_.begin_pause(now_);
      EXPECT_LE(pause, Pacer::kPauseMax);
      pass(pause, load.in_pause, load);
      pace_.end_pause(now_);
    }
    const std::chrono::duration<double> all = now_.at - from.at;
    return {static_cast<double>(now_.requests - from.requests) / all.count(), worked / all};
  }

  ClientActivity now_;

 private:
  void pass(Duration time, double speed, const PacedLoad& load) {
    const auto requests =
        static_cast<uint64_t>(std::chrono::duration<double>(time).count() * speed);
    now_.at += time;
    now_.requests += requests;
    if (load.held) now_.held += requests;
    now_.writing = load.writing;
  }

  Pacer pace_{{}, {}};
};

TEST_F(PaceTest, never_pauses_for_a_volume_that_nobody_uses) {
  begin(0);
  EXPECT_EQ(run(seconds(10), {.writing = false}).worked, 1);
}

TEST_F(PaceTest, hardly_pauses_for_clients_that_lose_little) {
  begin(50'000);
  EXPECT_GT(run(seconds(10), {50'000, 45'000}).worked, 0.94);
}

TEST_F(PaceTest, leaves_clients_their_share_and_no_more) {
  begin(50'000);
  for (const double in_work : {0.0, 10'000.0, 25'000.0}) {
    EXPECT_NEAR(run(seconds(10), {50'000, in_work}).speed, 40'000, 500) << in_work;
  }
}

TEST_F(PaceTest, pays_back_what_the_keeping_of_old_data_has_cost) {
  begin(50'000);
  const double keeping = run(seconds(2), {25'000, 10'000, true}).speed;
  const double later = run(seconds(18), {50'000, 10'000}).speed;
  EXPECT_NEAR((2 * keeping + 18 * later) / 20, 40'000, 1000);
}

TEST_F(PaceTest, goes_on_when_no_pause_helps) {
  begin(50'000);
  EXPECT_GE(run(seconds(10), {.held = true}).worked, 0.11);
  EXPECT_GE(run(seconds(10), {.held = true}, seconds(2)).worked, 0.8);
}

TEST_F(PaceTest, does_not_pay_for_a_disk_that_has_become_slow) {
  begin(50'000);
  (void)run(seconds(10), {10'000, 9000});
  EXPECT_GT(run(seconds(5), {10'000, 9000}).worked, 0.94);
}

TEST_F(PaceTest, follows_clients_that_come_change_and_leave) {
  begin(0);
  (void)run(seconds(1), {1000, 1000});
  (void)run(seconds(1), {50'000, 10'000});
  EXPECT_NEAR(run(seconds(5), {50'000, 10'000}).speed, 40'000, 1000);
  const PacedLoad light{.in_pause = 2000, .in_work = 2000, .held = true, .writing = false};
  (void)run(seconds(30), light);
  EXPECT_GT(run(seconds(5), light).worked, 0.94);
  now_.requests = now_.held = 0;  // their queues are closed
  (void)run(seconds(1), {.writing = false});
  EXPECT_EQ(run(seconds(5), {.writing = false}).worked, 1);
}

// Every look at the clients finds that they have done nothing, so the gate closes in every round.
TEST(CopierGate, lets_copiers_pass_together_and_waits_for_none_that_has_left) {
  ClientActivity use{.at = {}, .requests = 1, .writing = true};
  CopierThrottle gate(Pacer({.at = use.at - seconds(1)}, use), [&use] {
    use.at += milliseconds(1);
    return use;
  });
  constexpr int kCount = 4;
  std::vector<std::unique_ptr<CopierThrottle::Copier>> copiers(kCount);
  for (auto& copier : copiers) copier = std::make_unique<CopierThrottle::Copier>(gate);
  std::array<std::atomic<int>, kCount> arrived{};
  std::vector<std::jthread> threads;
  threads.reserve(kCount);
  for (size_t rounds = 1; auto& copier : copiers) {
    threads.emplace_back([&arrived, rounds, own = std::move(copier)]() mutable {
      for (size_t round = 0; round < rounds; ++round) {
        ++arrived.at(round);
        own->pass();
        EXPECT_EQ(arrived.at(round).load(), kCount - static_cast<int>(round));
      }
      own.reset();
    });
    ++rounds;
  }
}

}  // namespace
}  // namespace strata::snapshot
