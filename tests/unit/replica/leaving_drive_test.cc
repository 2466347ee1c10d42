// A drive leaves only when the drives that stay have every acknowledged change.
#include <gtest/gtest.h>

#include <array>
#include <future>

#include "tests/disk/faulty_file_system.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/replica_fixture.h"

namespace strata::store::local {
namespace {

// A store with one copy of everything.
struct SingleCopyStore {
  explicit SingleCopyStore(size_t drives) : fixture({disks.begin(), disks.begin() + drives}, 1) {
    EXPECT_TRUE(fixture.start().ok());
    for (int i = 0; i < 60; ++i) EXPECT_TRUE(put("k" + std::to_string(i)));
  }
  bool put(const std::string& key) {
    const bool made = fixture.put(key, "value").ok();
    if (made) keys.push_back(key);
    return made;
  }
  // How many of the acknowledged keys can be read.
  size_t served() {
    return static_cast<size_t>(std::ranges::count_if(keys, [this](const std::string& key) {
      const auto row = fixture.get(key);
      return row.ok() && row->has_value();
    }));
  }
  void fail_log_writes(size_t disk, uint64_t skip) {
    const fault::FaultRule rule{
        .operation = fault::Operation::kWrite, .path_contains = ".seg", .skip = skip};
    EXPECT_TRUE(faulty[disk].set_plan({.rules = {rule}}).ok());
  }
  void lose_third_drive() {
    const std::string id = fixture.store().status().drives[2].id;
    fixture.stop();
    fixture.disks()[2] = nullptr;
    fixture.accept_loss = {id};
    EXPECT_TRUE(fixture.start().ok());
    lost_id = fixture.store().status().drives[2].id;
  }

  std::array<io::MemoryFileSystem, 3> memory;
  std::array<fault::FaultyFileSystem, 3> faulty{fault::FaultyFileSystem(memory[0]),
                                                fault::FaultyFileSystem(memory[1]),
                                                fault::FaultyFileSystem(memory[2])};
  std::array<io::FileSystem*, 3> disks{faulty.data(), &faulty[1], &faulty[2]};
  tests::ReplicaFixture fixture;
  std::vector<std::string> keys;
  std::string lost_id;
};

TEST(LeavingDrive, is_not_drained_into_a_lost_one) {
  SingleCopyStore set(3);
  set.lose_third_drive();
  const size_t before = set.served();

  const Status drained = set.fixture.store().drain_drive("/d0");
  EXPECT_TRUE(set.fixture.resync().ok());
  EXPECT_EQ(set.served(), before);
  ASSERT_FALSE(drained.ok());
  EXPECT_EQ(drained.error().code, Code::kConflict);

  for (const std::string& drive : {set.lost_id, std::string("/d0")}) {
    ASSERT_TRUE(set.fixture.store().drain_drive(drive).ok());
    ASSERT_TRUE(set.fixture.resync().ok());
  }
  EXPECT_EQ(set.served(), before);
}

TEST(LeavingDrive, stays_if_a_drive_that_was_to_take_its_data_is_lost_during_the_move) {
  SingleCopyStore set(3);
  ASSERT_TRUE(set.fixture.store().drain_drive("/d0").ok());
  set.lose_third_drive();
  const size_t before = set.served();

  EXPECT_FALSE(set.fixture.resync().ok());
  EXPECT_EQ(set.served(), before);

  ASSERT_TRUE(set.fixture.store().return_drive({set.disks[0], "/d0"}).ok());
  EXPECT_TRUE(set.fixture.resync().ok());
  EXPECT_EQ(set.served(), before);
}

TEST(LeavingDrive, acknowledges_nothing_alone_while_the_new_members_are_stored) {
  SingleCopyStore set(1);
  ASSERT_TRUE(set.fixture.store().replace_drive("/d0", {set.disks[1], "/d1"}).ok());
  const fault::FaultRule held{.operation = fault::Operation::kRename,
                              .path_contains = "identity",
                              .effect = fault::Effect::kDelay,
                              .times = 1,
                              .delay = fault::kMaxDelay};
  ASSERT_TRUE(set.faulty[0].set_plan({.rules = {held}}).ok());
  auto moved = std::async(std::launch::async, [&] { return set.fixture.resync(); });
  while (set.faulty[0].rule_hits().front() == 0) {
    ASSERT_NE(moved.wait_for(std::chrono::milliseconds(1)), std::future_status::ready);
  }

  set.fail_log_writes(1, 0);
  set.put("as the new drive fails");
  set.put("after it has failed");
  for (fault::FaultyFileSystem& disk : set.faulty) disk.clear_plan();
  (void)moved.get();

  set.fixture.stop();
  set.fixture.disks().push_back(set.disks[1]);
  ASSERT_TRUE(set.fixture.start().ok());
  EXPECT_EQ(set.served(), set.keys.size());
}

TEST(LeavingDrive, takes_writes_alone_if_the_new_drive_fails_before_the_move_ends) {
  for (uint64_t skip = 0; skip < 100; ++skip) {
    SCOPED_TRACE(skip);
    SingleCopyStore set(1);
    ASSERT_TRUE(set.fixture.store().replace_drive("/d0", {set.disks[1], "/d1"}).ok());
    set.fail_log_writes(1, skip);
    (void)set.fixture.resync();
    if (set.fixture.store().status().drives.front().path == "/d1") return;
    EXPECT_TRUE(set.put("later"));
    EXPECT_EQ(set.served(), set.keys.size());
  }
  FAIL() << "the move never ended";
}

}  // namespace
}  // namespace strata::store::local
