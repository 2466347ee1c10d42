// What a monitor answers, whole and damaged, and whose key is used.
#include "common/net/ceph/health.h"

#include <gtest/gtest.h>

namespace strata::ceph {
namespace {

TEST(Health, says_what_is_wrong_but_for_what_is_muted) {
  const Health health = parse_health(R"({"health": {"status": "HEALTH_WARN", "checks": {
      "OSD_DOWN": {"summary": {"message": "1 osds down"}, "muted": false},
      "MGR_MODULE_ERROR": {"summary": {"message": "a module"}, "muted": true},
      "POOL_FULL": {"summary": {"message": "1 pool(s) full"}}}},
      "osdmap": {"num_osds": 3, "num_up_osds": 2}})")
                            .value();
  EXPECT_EQ(health.state, "HEALTH_WARN");
  EXPECT_EQ(health.findings, "1 osds down; 1 pool(s) full");
  EXPECT_EQ(health.osds, 3U);
  EXPECT_EQ(health.osds_up, 2U);
}

TEST(Health, an_answer_of_another_shape_is_no_crash) {
  for (const char* const odd :
       {"{}", R"({"health": 7, "osdmap": []})", R"({"health": {"status": [], "checks": "x"}})"}) {
    EXPECT_EQ(parse_health(odd).value().osds, 0U) << odd;
  }
  for (const char* const bad : {"", "[]", "{", "null"}) EXPECT_FALSE(parse_health(bad).ok()) << bad;
}

TEST(Space, is_that_of_the_named_pool) {
  const std::string answer = R"({"pools": [{"name": "a", "stats": {"stored": 1, "max_avail": 2}},
      {"name": "b", "stats": {"stored": 3, "max_avail": 4}}]})";
  const Spaces spaces = parse_spaces(answer).value();
  EXPECT_EQ(spaces.at("b").available_bytes, 4U);
  EXPECT_FALSE(spaces.contains("c"));
}

TEST(Space, is_no_more_than_the_quota_leaves) {
  const Space space{.stored_bytes = 30, .available_bytes = 1000};
  EXPECT_EQ(space_left({}, space), 1000U);
  EXPECT_EQ(space_left({.quota_bytes = 100}, space), 70U);
  EXPECT_EQ(space_left({.quota_bytes = 10}, space), 0U);
  EXPECT_EQ(space_left({.full = true}, space), 0U);
}

TEST(Pools, say_why_they_are_full_and_what_they_can_hold) {
  const Pools pools = parse_pools(R"([
      {"pool_name": "a", "type": 1, "size": 3, "min_size": 2, "flags_names": "hashpspool,nearfull"},
      {"pool_name": "b", "type": 3, "flags_names": "hashpspool,full,full_quota"},
      {"pool_name": "c", "type": 3, "flags_names": "full,ec_overwrites"}])")
                          .value();
  EXPECT_EQ(pools.at("a").size, 3U);
  EXPECT_EQ(pools.at("a").min_size, 2U);
  EXPECT_TRUE(!pools.at("a").full && !pools.at("a").erasure_coded && pools.at("a").overwrites);
  EXPECT_TRUE(pools.at("b").full && pools.at("b").quota_used && !pools.at("b").overwrites);
  EXPECT_TRUE(pools.at("c").full && !pools.at("c").quota_used && pools.at("c").overwrites);
  EXPECT_FALSE(parse_pools("{}").ok());
}

TEST(User, is_the_one_that_cephs_programs_would_take) {
  EXPECT_EQ(user_of_arguments(""), "admin");
  EXPECT_EQ(user_of_arguments("--id strata"), "strata");
  EXPECT_EQ(user_of_arguments("--conf x -n client.strata"), "strata");
  EXPECT_EQ(user_of_arguments("--name=client.s3 --id"), "s3");
}

}  // namespace
}  // namespace strata::ceph
