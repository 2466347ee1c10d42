#include "blockdev/volume/snapshot/repository/claims.h"

#include <gtest/gtest.h>

#include "tests/support/manual_clock.h"
#include "tests/support/memory_place.h"

namespace strata::repository {
namespace {

bool can_create(Claims& claims) {
  return claims.enter(claims.create_key("1"), {}, Deadline::after(Duration(0))).ok();
}

class ClaimsAfterRestart : public ::testing::Test {
 protected:
  // The claims of a process that starts a moment later.
  std::unique_ptr<Claims> start(const std::string& server_id) {
    clock_.advance(std::chrono::seconds(1));
    return std::make_unique<Claims>(place_, server_id, clock_, std::make_shared<ClaimSet>(),
                                    clock_.wall_now());
  }

  io::ManualClock clock_;
  MemoryPlace place_{clock_};
};

TEST_F(ClaimsAfterRestart, a_collection_that_was_cut_off_holds_up_only_other_servers) {
  ASSERT_TRUE(start("aa")->enter_collect().ok());
  EXPECT_FALSE(can_create(*start("bb")));
  EXPECT_TRUE(can_create(*start("aa")));
}

TEST_F(ClaimsAfterRestart, the_snapshot_of_a_server_with_the_same_id_holds_up_the_collector) {
  const auto original = start("aa");
  ASSERT_TRUE(can_create(*original));
  EXPECT_FALSE(start("aa")->enter_collect().ok());
}

TEST_F(ClaimsAfterRestart, a_collector_with_the_same_id_counts_once_it_renews_its_claim) {
  const auto original = start("aa");
  CollectClaim collecting = original->enter_collect().value();
  const auto copy = start("aa");
  ASSERT_TRUE(original->still_collecting(collecting).ok());
  EXPECT_FALSE(can_create(*copy));
}

TEST_F(ClaimsAfterRestart, held_claims_count_although_the_repository_dates_them_before_the_start) {
  Claims claims(place_, "aa", clock_, std::make_shared<ClaimSet>(),
                clock_.wall_now() + std::chrono::minutes(1));
  ASSERT_TRUE(claims.enter_collect().ok());
  EXPECT_FALSE(can_create(claims));
}

class ClaimsWhereTheClockIsBehind : public ::testing::Test {
 protected:
  ClaimsWhereTheClockIsBehind() { servers_clock_.advance(2 * kClaimStale); }
  void advance(std::chrono::minutes time) {
    servers_clock_.advance(time);
    place_clock_.advance(time);
  }

  io::ManualClock servers_clock_;
  io::ManualClock place_clock_;
  MemoryPlace place_{place_clock_};
  Claims one_{place_, "aa", servers_clock_};
  Claims other_{place_, "bb", servers_clock_};
};

TEST_F(ClaimsWhereTheClockIsBehind, a_snapshot_holds_up_the_collector_until_its_claim_expires) {
  ASSERT_TRUE(can_create(one_));
  EXPECT_FALSE(other_.enter_collect().ok());
  advance(kClaimStale + std::chrono::minutes(1));
  EXPECT_TRUE(other_.enter_collect().ok());
}

TEST_F(ClaimsWhereTheClockIsBehind, a_snapshot_waits_for_the_collector_until_its_claim_expires) {
  ASSERT_TRUE(one_.enter_collect().ok());
  EXPECT_FALSE(can_create(one_));
  std::chrono::minutes waited{0};
  const auto wait_a_minute = [&] {
    advance(std::chrono::minutes(1));
    return ++waited > kClaimStale;
  };
  EXPECT_TRUE(other_.enter(other_.create_key("1"), {}, Deadline::never(), {}, wait_a_minute).ok());
  EXPECT_EQ(waited, kCollectStale + std::chrono::minutes(1));
}

}  // namespace
}  // namespace strata::repository
