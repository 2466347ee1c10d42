// When a queue thread polls: for a quick client with one request at a time, and hardly ever else.
#include "blockdev/export/nbd/busy_poll.h"

#include <gtest/gtest.h>

namespace strata::nbd {
namespace {

class BusyPollTest : public ::testing::Test {
 protected:
  static constexpr Duration kQuick = BusyPoll::kWindow / 2;
  static constexpr Duration kSlow = BusyPoll::kWindow * 2;

  struct Polls {
    uint32_t for_disk = 0;
    uint32_t for_client = 0;
  };

  // Whether the wait began by polling.
  bool wait(Duration time) {
    const bool polled = poll_.polls(now_);
    now_ += time;
    return polled;
  }

  Polls serve(uint32_t rounds, uint32_t depth, Duration disk, Duration client) {
    Polls polls;
    for (uint32_t round = 0; round < rounds; ++round) {
      for (uint32_t i = 0; i < depth; ++i) poll_.request_begun();
      if (wait(disk)) ++polls.for_disk;
      poll_.requests_ended(depth);
      if (wait(client)) ++polls.for_client;
    }
    return polls;
  }

  BusyPoll poll_;
  SteadyTime now_{std::chrono::hours(1)};
};

TEST_F(BusyPollTest, polls_for_a_run_of_single_requests_until_two_overlap) {
  const Polls first = serve(BusyPoll::kSingleRequestsMin - 1, 1, kQuick, kQuick);
  EXPECT_EQ(first.for_disk + first.for_client, 0U);
  const Polls later = serve(100, 1, kQuick, kQuick);
  EXPECT_EQ(later.for_disk, 100U);
  EXPECT_EQ(later.for_client, 100U);
  const Polls overlapping = serve(100, 2, kQuick, kQuick);
  EXPECT_EQ(overlapping.for_disk + overlapping.for_client, 0U);
}

TEST_F(BusyPollTest, sleeps_when_the_client_falls_silent) {
  (void)serve(100, 1, kQuick, kQuick);
  EXPECT_TRUE(wait(kSlow));
  EXPECT_FALSE(wait(kSlow));
}

TEST_F(BusyPollTest, gives_up_on_a_slow_disk_and_notices_when_it_is_quick_again) {
  const Polls slow = serve(2000, 1, kSlow, kQuick);
  EXPECT_LT(slow.for_disk, 20U);
  EXPECT_GT(slow.for_client, 1900U);
  (void)serve(BusyPoll::kSkipsMax, 1, kQuick, kQuick);
  EXPECT_EQ(serve(100, 1, kQuick, kQuick).for_disk, 100U);
}

}  // namespace
}  // namespace strata::nbd
