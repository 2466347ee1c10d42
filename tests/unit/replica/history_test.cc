// Generations on real drives: where the model of tests/protocol has no counterpart, or no reach.
#include <gtest/gtest.h>

#include "objstore/store/local/protocol/history.h"
#include "tests/unit/replica/failing_drives.h"

namespace strata::store::local {
namespace {

void fail_identity_writes(FailingDrives& set, size_t number, uint64_t skip) {
  const fault::FaultRule rule{
      .operation = fault::Operation::kRename, .path_contains = "identity", .skip = skip};
  EXPECT_TRUE(set.disk(number).set_plan({.rules = {rule}}).ok());
}

drive::Identity identity_on(FailingDrives& set, size_t number) {
  return drive::read_identity(set.disk(number), "/d" + std::to_string(number)).value();
}

TEST(History, a_drive_returns_after_more_starts_than_are_remembered) {
  FailingDrives set(3, 3);
  ASSERT_TRUE(set.starts({0, 1, 2}));
  ASSERT_TRUE(set.starts({0, 1, 2}));
  for (size_t i = 0; i < drive::kAncestorsMax + 2; ++i) ASSERT_TRUE(set.starts({0, 1}));
  ASSERT_TRUE(set.fixture.put("acknowledged", "value").ok());
  const drive::Identity newest = identity_on(set, 0);
  EXPECT_EQ(newest.history.ancestors.size(), drive::kAncestorsMax);

  drive::Identity of_another_history = identity_on(set, 2);
  ++of_another_history.history.confirmed.id;
  EXPECT_EQ(kinship_of_returning(of_another_history, newest, {}), Kinship::kOtherHistory);

  // Older than all that is remembered of it, so it may be of another history too.
  drive::Identity too_old = identity_on(set, 2);
  too_old.drive = newest.drive;
  EXPECT_EQ(kinship_of_returning(too_old, newest, {}), Kinship::kOtherHistory);

  ASSERT_TRUE(set.starts({1, 2}));
  EXPECT_TRUE(set.serves("acknowledged"));
  EXPECT_EQ(set.fixture.store().status().drives_in_service(), 2U);
}

TEST(History, the_largest_one_fits_into_an_identity_file) {
  drive::Identity identity;
  identity.replicas = 1;
  identity.layout = drive::kLayoutMax;
  identity.switching = true;
  const drive::Generation last{drive::kGenerationMax, UINT64_MAX};
  for (size_t i = 0; i < drive::kDrivesMax; ++i) {
    const drive::Id128 id{{static_cast<std::byte>(i)}};
    identity.members.push_back({id, id, drive::kWeightMax});
  }
  identity.next = identity.members;
  identity.history = {.promised = last.number,
                      .confirmed = last,
                      .generation = last,
                      .ancestors = std::vector(drive::kAncestorsMax, last),
                      .attended = std::vector(drive::kDrivesMax + 1, drive::Attendance{{}, last})};
  const drive::Branch branch{last.number, UINT64_MAX, std::vector(drive::kDrivesMax, UINT64_MAX)};
  identity.history.branches.assign(drive::kBranchesMax, branch);
  EXPECT_EQ(drive::parse_identity(drive::render_identity(identity)).value(), identity);
  drive::Identity too_many = identity;
  too_many.history.branches.push_back(branch);
  EXPECT_FALSE(drive::parse_identity(drive::render_identity(too_many)).ok());
  identity.history.ancestors.push_back(last);
  EXPECT_FALSE(drive::parse_identity(drive::render_identity(identity)).ok());
}

// As released programs left it: a drive whose log went on, but whose identity does not say so.
TEST(History, a_drive_of_an_older_format_that_is_ahead_does_not_win) {
  FailingDrives set(3, 3);
  ASSERT_TRUE(set.starts({0, 1, 2}));
  set.fixture.stop();
  SeededRandom random(1);
  const auto first = set.copy_of(0, random);
  const auto second = set.copy_of(1, random);
  const drive::Identity without_history = identity_on(set, 2);
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(set.starts({0, 1, 2}));
  set.attach({});
  ASSERT_TRUE(drive::write_identity(set.disk(2), "/d2", without_history).ok());

  set.fixture.disks() = {first.get(), second.get(), nullptr};
  ASSERT_TRUE(set.fixture.start().ok());
  ASSERT_TRUE(set.fixture.put("acknowledged", "value").ok());
  for (int i = 0; i < 4; ++i) {  // until the server's epoch is beyond the drive's
    EXPECT_FALSE(set.bring_back(2).ok());
    set.fixture.stop();
    ASSERT_TRUE(set.fixture.start().ok());
  }
  set.fixture.stop();
  set.fixture.disks()[2] = &set.disk(2);
  EXPECT_NE(set.fixture.start().error().message.find("two histories"), std::string::npos);
  set.accept_loss(2);
  ASSERT_TRUE(set.fixture.start().ok());
  EXPECT_TRUE(set.serves("acknowledged"));
  set.fixture.stop();
}

TEST(History, a_refused_start_gives_no_drive_up) {
  FailingDrives set(5, 3);
  ASSERT_TRUE(set.starts({0, 1, 2, 3, 4}));
  set.accept_loss(4);
  ASSERT_FALSE(set.starts({0, 1}));
  set.fixture.accept_loss.clear();
  ASSERT_TRUE(set.starts({0, 1, 2, 3, 4}));
  EXPECT_EQ(set.fixture.store().status().drives_in_service(), 5U);
}

TEST(History, a_drive_that_may_have_served_with_a_lost_one_is_not_overwritten) {
  FailingDrives set(3, 3);
  ASSERT_TRUE(set.starts({0, 1, 2}));
  set.fail_log_writes(2, 0);
  ASSERT_TRUE(set.fixture.put("acknowledged", "value").ok());
  set.accept_loss(0);
  ASSERT_TRUE(set.starts({2}));
  EXPECT_FALSE(set.bring_back(1).ok());
  ASSERT_TRUE(set.starts({1, 2}));
  EXPECT_TRUE(set.serves("acknowledged"));
}

// The new drive fails at each write of its identity in turn, and then is gone for good.
TEST(History, the_only_drive_serves_again_whenever_its_replacement_dies) {
  size_t refused = 0;
  for (uint64_t skip = 0; skip < 8; ++skip) {
    SCOPED_TRACE(skip);
    FailingDrives set(2, 1);
    ASSERT_TRUE(set.starts({0}));
    ASSERT_TRUE(set.fixture.put("acknowledged", "value").ok());
    ASSERT_TRUE(set.fixture.store().replace_drive("/d0", {&set.disk(1), "/d1"}).ok());
    fail_identity_writes(set, 1, skip);
    ASSERT_FALSE(set.fixture.resync().ok());
    if (!set.starts({0})) {
      ++refused;
      set.accept_loss(1);
      ASSERT_TRUE(set.starts({0}));
    }
    EXPECT_TRUE(set.serves("acknowledged"));
    EXPECT_TRUE(set.fixture.put("later", "value").ok());
  }
  EXPECT_GT(refused, 0U);
}

TEST(History, the_replacement_of_the_only_drive_serves_if_that_dies_in_the_switch) {
  FailingDrives set(2, 1);
  ASSERT_TRUE(set.starts({0}));
  ASSERT_TRUE(set.fixture.put("acknowledged", "value").ok());
  ASSERT_TRUE(set.fixture.store().replace_drive("/d0", {&set.disk(1), "/d1"}).ok());
  constexpr uint64_t kRenamesOfAGeneration = 6;
  for (const size_t number : {size_t{0}, size_t{1}}) {
    fail_identity_writes(set, number, kRenamesOfAGeneration);
  }
  ASSERT_FALSE(set.fixture.resync().ok());
  ASSERT_FALSE(set.starts({1}));
  set.accept_loss(0);
  ASSERT_TRUE(set.starts({1}));
  EXPECT_TRUE(set.serves("acknowledged"));
}

// No generation tells that copy from a drive that missed the writes.
TEST(History, half_of_the_drives_do_not_overwrite_what_a_copy_of_a_running_one_lacks) {
  FailingDrives set(2, 2);
  ASSERT_TRUE(set.starts({0, 1}));
  SeededRandom random(1);
  const auto copy = set.copy_of(0, random);
  for (const char* key : {"first", "second"}) ASSERT_TRUE(set.fixture.put(key, "value").ok());
  set.attach({});
  set.fixture.disks()[0] = copy.get();
  ASSERT_TRUE(set.fixture.start().ok());
  EXPECT_FALSE(set.bring_back(1).ok());
  set.fixture.stop();
  set.fixture.disks()[1] = &set.disk(1);
  ASSERT_TRUE(set.fixture.start().ok());
  EXPECT_TRUE(set.serves("first") && set.serves("second"));
  set.fixture.stop();
}

TEST(History, with_one_copy_a_loss_is_stored_only_when_the_other_drives_are_there) {
  FailingDrives set(3, 1);
  ASSERT_TRUE(set.starts({0, 1, 2}));
  set.accept_loss(1);
  ASSERT_TRUE(set.starts({0}));
  set.fixture.accept_loss.clear();
  ASSERT_TRUE(set.starts({0, 1, 2}));
  EXPECT_EQ(set.fixture.store().status().drives_in_service(), 3U);
}

TEST(History, four_of_five_drives_return_one_by_one) {
  FailingDrives set(5, 5);
  ASSERT_TRUE(set.starts({0, 1, 2, 3, 4}));
  for (size_t number = 1; number < 5; ++number) set.fail_log_writes(number, 0);
  ASSERT_FALSE(set.fixture.put("in doubt", "value").ok());
  for (size_t number = 1; number < 5; ++number) ASSERT_TRUE(set.bring_back(number).ok());
  ASSERT_TRUE(set.fixture.resync().ok());
  EXPECT_TRUE(set.fixture.put("acknowledged", "value").ok());
}

TEST(SmallDisks, can_be_drained) {
  std::deque<io::MemoryFileSystem> disks(2);
  for (io::MemoryFileSystem& disk : disks) disk.set_capacity(100 * kMiB);
  tests::ReplicaFixture fixture({&disks[0], &disks[1]}, 1);
  ASSERT_TRUE(fixture.start().ok());
  for (int i = 0; i < 8; ++i) ASSERT_TRUE(fixture.put_blob(std::to_string(i), "8 bytes.").ok());
  const Status drained = fixture.store().drain_drive("/d0");
  ASSERT_TRUE(drained.ok()) << drained.error().to_string();
  ASSERT_TRUE(fixture.resync().ok());
  EXPECT_EQ(fixture.scan().value().size(), 8U);
}

}  // namespace
}  // namespace strata::store::local
