// Starts at which most drives were being filled, or cannot be: the data is there, and it is served.
#include <gtest/gtest.h>

#include "common/base/log.h"
#include "tests/disk/faulty_file_system.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/replica_fixture.h"

namespace strata::store::local {
namespace {

using fault::Operation;
using tests::random_text;
using tests::ReplicaFixture;

class FillingDrives : public ::testing::Test {
 protected:
  void SetUp() override {
    log::start(log::Level::kOff, log::Format::kHuman);
    std::vector<io::FileSystem*> disks;
    for (io::MemoryFileSystem& disk : memory_) {
      faulty_.push_back(std::make_unique<fault::FaultyFileSystem>(disk));
      disks.push_back(faulty_.back().get());
    }
    fixture_ = std::make_unique<ReplicaFixture>(disks, 3);
    ASSERT_TRUE(fixture_->start().ok());
  }
  void TearDown() override { log::start(log::Level::kWarning, log::Format::kHuman); }

  void look() { (void)fixture_->store().return_monitor().step(); }
  [[nodiscard]] DriveStatus status(size_t drive) {
    return fixture_->store().status().drives[drive];
  }
  // Its folder goes while the store serves, and comes back: then it is filled by the resync.
  void go_and_return(const std::vector<size_t>& drives) {
    const auto name = [](size_t drive) { return "/d" + std::to_string(drive); };
    // A folder is not taken back while a merge changes its files.
    fixture_->store().wait_for_merges();
    for (const size_t drive : drives) ASSERT_TRUE(memory_[drive].rename(name(drive), "/away").ok());
    look();
    for (const size_t drive : drives) {
      ASSERT_FALSE(status(drive).in_service);
      ASSERT_TRUE(memory_[drive].rename("/away", name(drive)).ok());
    }
    look();
    look();
    for (const size_t drive : drives) ASSERT_TRUE(status(drive).joining) << status(drive).state;
  }
  void hinder(size_t drive, std::string_view path, Code code) {
    fault::FaultPlan plan;
    for (const Operation operation : {Operation::kWrite, Operation::kAllocate}) {
      plan.rules.push_back(
          {.operation = operation, .path_contains = std::string(path), .code = code});
    }
    ASSERT_TRUE(faulty_[drive]->set_plan(std::move(plan)).ok());
  }

  std::array<io::MemoryFileSystem, 3> memory_;
  std::vector<std::unique_ptr<fault::FaultyFileSystem>> faulty_;
  std::unique_ptr<ReplicaFixture> fixture_;
};

TEST_F(FillingDrives, two_of_three_at_the_start_are_filled_from_the_one_that_knows_everything) {
  ASSERT_TRUE(fixture_->put("a", "1").ok());
  go_and_return({1, 2});
  fixture_->stop();
  const Status started = fixture_->start();
  ASSERT_TRUE(started.ok()) << started.error().to_string();
  EXPECT_EQ(fixture_->get("a").value()->value, "1");
  ASSERT_TRUE(fixture_->resync().ok());
  EXPECT_EQ(fixture_->store().status().drives_in_service(), 3u);
  EXPECT_TRUE(fixture_->put("a", "2").ok());
}

// The one that is away may have served without the one that speaks.
TEST_F(FillingDrives, one_beside_one_that_waits_holds_the_start_up_and_nothing_is_called_lost) {
  ASSERT_TRUE(fixture_->put("a", "1").ok());
  go_and_return({1});
  fixture_->stop();
  hinder(2, "", Code::kNoSpace);
  const Status started = fixture_->start();
  ASSERT_FALSE(started.ok());
  EXPECT_NE(started.error().message.find("nothing is lost"), std::string::npos)
      << started.error().message;
  faulty_[2]->clear_plan();
  ASSERT_TRUE(fixture_->start().ok());
  EXPECT_EQ(fixture_->get("a").value()->value, "1");
}

// One drive is being filled, and of the others one lacks the last upload and has no room for it.
TEST_F(FillingDrives, a_drive_that_is_needed_starts_without_a_file_that_it_has_no_room_for) {
  go_and_return({2});
  SeededRandom random(1);
  const auto before = memory_[1].crash_copy(random, {.survival = io::Survival::kEverything});
  const std::string content = random_text(1, 300'000);
  const BlobRef ref = fixture_->put_blob("late", content).value();
  fixture_->stop();
  fault::FaultyFileSystem behind(*before);
  fixture_->disks()[1] = &behind;
  fault::FaultPlan plan;
  for (const Operation operation : {Operation::kWrite, Operation::kAllocate}) {
    plan.rules.push_back(
        {.operation = operation, .path_contains = "/blobs/", .code = Code::kNoSpace});
  }
  ASSERT_TRUE(behind.set_plan(std::move(plan)).ok());
  const Status started = fixture_->start();
  ASSERT_TRUE(started.ok()) << started.error().to_string();
  EXPECT_TRUE(status(1).in_service) << status(1).state;
  EXPECT_EQ(fixture_->read_blob("late", ref).value(), content);
  EXPECT_TRUE(fixture_->put("a", "1").ok());
  EXPECT_TRUE(fixture_->drop_blob("late", ref).ok());
  fixture_->stop();
}

}  // namespace
}  // namespace strata::store::local
