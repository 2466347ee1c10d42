// A start that fails while it catches drives up must leave none that seems newer than it is.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>

#include "objstore/store/local/recovery.h"
#include "tests/support/before_call.h"
#include "tests/unit/replica/failing_drives.h"

namespace strata::store::local {
namespace {

TEST(FailedCatchUp, two_full_comparisons_put_no_drive_ahead_of_three_that_served_later) {
  FailingDrives set(5, 5);
  ASSERT_TRUE(set.starts({0, 1, 2, 3, 4}));
  ASSERT_TRUE(set.starts({1, 2, 3, 4}));
  set.trim_log(1);
  ASSERT_FALSE(set.starts({0, 1, 2}, {1, 2}));
  ASSERT_FALSE(set.starts({0, 1, 2}, {0, 2}));

  ASSERT_TRUE(set.starts({2, 3, 4}));
  ASSERT_TRUE(set.fixture.put("acknowledged", "value").ok());
  ASSERT_TRUE(set.starts({0, 1, 2, 3, 4}));
  EXPECT_TRUE(set.serves("acknowledged"));
}

TEST(FailedCatchUp, two_full_comparisons_lose_nothing_of_three_copies) {
  for (const size_t second : {size_t{1}, size_t{2}}) {
    for (size_t away = 0; away < 3; ++away) {
      SCOPED_TRACE(::testing::Message() << second << ", then without " << away);
      FailingDrives set(3, 3);
      ASSERT_TRUE(set.starts({0, 1, 2}));
      ASSERT_TRUE(set.starts({1, 2}));
      set.trim_log(1);
      ASSERT_FALSE(set.starts({0, 1}, {1}));
      ASSERT_FALSE(set.starts({0, second}, {0}));

      ASSERT_TRUE(set.starts({(away + 1) % 3, (away + 2) % 3}));
      ASSERT_TRUE(set.fixture.put("acknowledged", "value").ok());
      ASSERT_TRUE(set.starts({0, 1, 2}));
      EXPECT_TRUE(set.serves("acknowledged"));
    }
  }
}

// With a lost drive, a merge is made although enough drives are complete to start without it.
TEST(FailedCatchUp, two_merges_put_no_drive_ahead_of_three_that_served_later) {
  size_t failed_twice = 0;
  for (uint64_t skip = 0; skip < 16; ++skip) {
    SCOPED_TRACE(skip);
    FailingDrives set(5, 5);
    ASSERT_TRUE(set.starts({0, 1, 2, 3, 4}));
    set.accept_loss(4);
    ASSERT_TRUE(set.starts({0, 1, 2}));
    set.salvage(1);
    if (set.starts({0, 1, 2, 3}, {1}, skip) || set.starts({0, 1, 2, 3}, {1}, skip)) continue;
    ++failed_twice;

    ASSERT_TRUE(set.starts({1, 2, 3}));
    ASSERT_TRUE(set.fixture.resync().ok());
    ASSERT_TRUE(set.fixture.put("acknowledged", "value").ok());
    ASSERT_TRUE(set.starts({0, 1, 2, 3}));
    EXPECT_TRUE(set.serves("acknowledged"));
  }
  EXPECT_GT(failed_twice, 0U);
}

TEST(FailedCatchUp, a_drive_compared_in_full_gets_a_change_that_only_an_absent_one_had) {
  for (uint64_t skip = 0; skip < 6; ++skip) {
    SCOPED_TRACE(skip);
    FailingDrives set(3, 3);
    ASSERT_TRUE(set.starts({0, 1, 2}));
    ASSERT_TRUE(set.starts({1, 2}));
    set.fail_log_writes(1, 0);
    ASSERT_FALSE(set.fixture.put("in doubt", "value").ok());
    set.trim_log(1);
    ASSERT_FALSE(set.starts({0, 1}, {0, 1}, skip));

    ASSERT_TRUE(set.starts({1, 2}));
    ASSERT_TRUE(set.starts({0, 1, 2}));
    ASSERT_TRUE(set.fixture.resync().ok());
    EXPECT_EQ(set.rows_of(0), std::vector<std::string>{"in doubt"});
  }
}

// Some keys are only on the drive that fails and on the absent one. The stale drive must not pass
// them by with the changes that it gets from the fourth.
TEST(FailedCatchUp, a_drive_is_not_caught_up_from_too_few_others) {
  constexpr size_t kKeys = 16;
  std::array<size_t, 4> roles{0, 1, 2, 3};
  do {
    const auto [stale, failing, absent, fourth] = roles;
    SCOPED_TRACE(::testing::PrintToString(roles));
    FailingDrives set(4, 3);
    ASSERT_TRUE(set.starts({0, 1, 2, 3}));
    ASSERT_TRUE(set.starts({failing, absent, fourth}));
    for (size_t i = 0; i < kKeys; ++i) ASSERT_TRUE(set.fixture.put(std::to_string(i), "v").ok());
    ASSERT_FALSE(set.starts({stale, failing, fourth}, {failing}));

    ASSERT_TRUE(set.starts({0, 1, 2, 3}));
    ASSERT_TRUE(set.fixture.resync().ok());
    for (size_t i = 0; i < kKeys; ++i) EXPECT_TRUE(set.serves(std::to_string(i))) << i;
    size_t copies = 0;
    for (const size_t number : roles) copies += set.rows_of(number).size();
    EXPECT_EQ(copies, 3 * kKeys);
  } while (std::ranges::next_permutation(roles).found);
}

// Recovers these drives. Drive 1 goes out of service, as when a merge of its tables fails, while
// drive 0 copies a blob's file: that is before any row is copied.
bool recovers_while_a_source_fails(FailingDrives& set, const FailingDrives::Numbers& present) {
  set.attach(present);
  drive::IndexCache cache(kMiB);
  SeededRandom random(1);
  Members members = open_members(set.fixture.options(), cache, random).value();
  std::vector<Slot> slots;
  slots.reserve(members.all.size());
  for (const Member& member : members.all) {
    slots.push_back({member.record.slot, member.record.weight});
  }
  const Placement placement(std::move(slots), members.replicas);
  bool recovered = false;
  const auto work = [&] { recovered = recover(members, placement).ok(); };
  const auto fail = [&] { members.all[1].drive->health().take_out("a merge failed"); };
  EXPECT_TRUE(tests::before_call(set.disk(0), 0, work, fail, "/blobs/"));
  return recovered;
}

void write_without_drive_0(FailingDrives& set) {
  ASSERT_TRUE(set.starts({0, 1, 2}));
  ASSERT_TRUE(set.starts({1, 2}));
  ASSERT_TRUE(set.fixture.put_blob("acknowledged", tests::random_text(1, 200'000)).ok());
}

void expect_drive_0_to_get_the_write(FailingDrives& set) {
  ASSERT_TRUE(set.starts({0, 1, 2}));
  ASSERT_TRUE(set.fixture.resync().ok());
  EXPECT_EQ(set.rows_of(0), std::vector<std::string>{"acknowledged"});
}

TEST(FailedCatchUp, a_full_comparison_does_not_count_if_its_source_fails) {
  FailingDrives set(3, 3);
  ASSERT_NO_FATAL_FAILURE(write_without_drive_0(set));
  set.trim_log(1);
  EXPECT_FALSE(recovers_while_a_source_fails(set, {0, 1}));
  expect_drive_0_to_get_the_write(set);
}

TEST(FailedCatchUp, a_comparison_by_log_does_not_count_if_its_source_fails) {
  FailingDrives set(3, 3);
  ASSERT_NO_FATAL_FAILURE(write_without_drive_0(set));
  EXPECT_FALSE(recovers_while_a_source_fails(set, {0, 1}));
  expect_drive_0_to_get_the_write(set);
}

TEST(FailedCatchUp, a_start_goes_on_if_one_of_two_sources_fails) {
  FailingDrives set(3, 3);
  ASSERT_NO_FATAL_FAILURE(write_without_drive_0(set));
  EXPECT_TRUE(recovers_while_a_source_fails(set, {0, 1, 2}));
  EXPECT_EQ(set.rows_of(0), std::vector<std::string>{"acknowledged"});
}

}  // namespace
}  // namespace strata::store::local
