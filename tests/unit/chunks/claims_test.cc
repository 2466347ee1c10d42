#include "blockdev/volume/snapshot/repository/claims.h"

#include <gtest/gtest.h>

#include "tests/support/manual_clock.h"
#include "tests/support/memory_place.h"

namespace strata::repository {
namespace {

class ClaimsAfterRestart : public ::testing::Test {
 protected:
  // The claims of a process that starts a moment later.
  std::unique_ptr<Claims> start(const std::string& server_id) {
    clock_.advance(std::chrono::seconds(1));
    return std::make_unique<Claims>(place_, server_id, clock_, std::make_shared<ClaimSet>(),
                                    clock_.wall_now());
  }
  static bool can_create(Claims& claims) {
    return claims.enter(claims.create_key("1"), {}, Deadline::after(Duration(0))).ok();
  }

  io::ManualClock clock_;
  MemoryPlace place_{clock_};
};

TEST_F(ClaimsAfterRestart, a_collection_that_was_cut_off_holds_up_only_other_servers) {
  ASSERT_TRUE(start("aa")->enter_collect().ok());
  EXPECT_FALSE(can_create(*start("bb")));
  EXPECT_TRUE(can_create(*start("aa")));
}

TEST_F(ClaimsAfterRestart, a_snapshot_that_was_cut_off_holds_up_only_other_servers) {
  ASSERT_TRUE(can_create(*start("aa")));
  EXPECT_FALSE(start("bb")->enter_collect().ok());
  EXPECT_TRUE(start("aa")->enter_collect().ok());
}

TEST_F(ClaimsAfterRestart, a_server_with_the_same_id_is_respected_once_it_renews_its_claim) {
  const auto original = start("aa");
  CollectClaim collecting = original->enter_collect().value();
  const auto copy = start("aa");
  ASSERT_TRUE(original->still_collecting(collecting).ok());
  EXPECT_FALSE(can_create(*copy));
}

TEST_F(ClaimsAfterRestart, held_claims_count_although_the_repository_dates_them_before_the_start) {
  Claims claims(place_, "aa", clock_, std::make_shared<ClaimSet>(),
                clock_.wall_now() + std::chrono::minutes(1));
  const CollectClaim collecting = claims.enter_collect().value();
  EXPECT_FALSE(can_create(claims));
  ASSERT_TRUE(claims.leave_collect(collecting).ok());
  ASSERT_TRUE(can_create(claims));
  EXPECT_FALSE(claims.enter_collect().ok());
}

}  // namespace
}  // namespace strata::repository
