// The list of shards as text, and what a division makes of it.
#include "objstore/store/ceph/shards.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <string>

namespace strata::ceph_store {
namespace {

ShardList two_shards() {
  ShardList list;
  list.edition = 3;
  for (const uint64_t first : {uint64_t{0}, uint64_t{1} << 63U}) {
    Shard shard;
    shard.id = 1 + list.shards.size();
    shard.first = first;
    list.shards.push_back(shard);
  }
  return list;
}

RC_GTEST_PROP(Shards, divided_at_random_they_still_have_every_hash_once, ()) {
  ShardList list = two_shards();
  uint64_t next = 10;
  const auto divisions = *rc::gen::inRange(0, 40);
  for (int i = 0; i < divisions; ++i) {
    Shard& shard = list.shards[*rc::gen::inRange<size_t>(0, list.shards.size())];
    shard.lower = next++;
    shard.upper = next++;
    const Shard divided = shard;
    const uint64_t middle = middle_of(list, shard);
    list = with_halves(list, divided.id);
    RC_ASSERT(list.of(divided.first).id == divided.lower);
    RC_ASSERT(list.of(middle).id == divided.upper);
    RC_ASSERT(list.of(middle - 1).id == divided.lower);
  }
  RC_ASSERT(list.shards.size() == 2U + static_cast<size_t>(divisions));
  RC_ASSERT(std::ranges::is_sorted(list.shards, {}, &Shard::first));
  const ShardList read = parse_shards(render_shards(list)).value();
  RC_ASSERT(read.edition == list.edition);
  RC_ASSERT(read.shards.size() == list.shards.size());
  const auto hash = *rc::gen::arbitrary<uint64_t>();
  RC_ASSERT(read.of(hash).id == list.of(hash).id);
}

TEST(Shards, a_shard_that_is_being_divided_names_its_halves) {
  ShardList list = two_shards();
  list.shards[1].lower = 77;
  list.shards[1].upper = 78;
  const ShardList read = parse_shards(render_shards(list)).value();
  EXPECT_EQ(read.shards[1].lower, 77U);
  EXPECT_EQ(read.shards[1].upper, 78U);
  EXPECT_EQ(read.shards[0].lower, 0U);
}

TEST(Shards, a_damaged_list_is_refused) {
  const std::string good = render_shards(two_shards());
  ASSERT_TRUE(parse_shards(good).ok());
  // Without its beginning, its end or its first shard; with a shard too few words, twice, or 0.
  for (const std::string& bad :
       {std::string(), good.substr(1), good.substr(0, good.size() - 1),
        std::string("strata shards 1\nedition 3\n"),
        std::string("strata shards 1\nedition 3\nshard 1 8000000000000000\n"), good + "shard 9\n",
        good + "shard 2 8000000000000000\n", good + "shard 0 9000000000000000\n",
        good + "shard 9 xyz\n", std::string("strata shards 1\nshard 1 0000000000000000\n")}) {
    EXPECT_FALSE(parse_shards(bad).ok()) << bad;
  }
}

}  // namespace
}  // namespace strata::ceph_store
