// No descriptors and no threads while the store serves: reported as that, never as damage, and
// nothing goes out of service for it.
#include <gtest/gtest.h>

#include "common/base/log.h"
#include "objstore/store/local/scrub/scrub.h"
#include "tests/disk/faulty_file_system.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/no_threads.h"
#include "tests/support/replica_fixture.h"

namespace strata::store::local {
namespace {

using tests::random_text;
using tests::ReplicaFixture;

class Scarce : public ::testing::Test {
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
  // From now on no file can be opened; times: that often.
  void no_descriptors(size_t drive, uint64_t times = fault::kForever) {
    fault::FaultPlan plan;
    plan.rules.push_back(
        {.operation = fault::Operation::kOpen, .times = times, .code = Code::kBusy});
    ASSERT_TRUE(faulty_[drive]->set_plan(std::move(plan)).ok());
  }
  void expect_unharmed() {
    const StoreStatus status = fixture_->store().status();
    EXPECT_EQ(status.drives_in_service(), 3u);
    EXPECT_EQ(status.corrupt_found, 0u);
  }

  std::array<io::MemoryFileSystem, 3> memory_;
  std::vector<std::unique_ptr<fault::FaultyFileSystem>> faulty_;
  std::unique_ptr<ReplicaFixture> fixture_;
};

TEST_F(Scarce, without_descriptors_objects_are_refused_and_nothing_is_called_damaged) {
  const std::string content = random_text(1, 300'000);
  const BlobRef ref = fixture_->put_blob("b", content).value();
  ASSERT_TRUE(fixture_->put("row", "1").ok());
  for (size_t drive = 0; drive < 3; ++drive) no_descriptors(drive);
  const auto read = fixture_->read_blob("b", ref);
  ASSERT_FALSE(read.ok());
  EXPECT_EQ(read.error().code, Code::kBusy) << read.error().to_string();
  const auto written = fixture_->put_blob("c", content);
  ASSERT_FALSE(written.ok());
  EXPECT_EQ(written.error().code, Code::kBusy) << written.error().to_string();
  EXPECT_EQ(fixture_->get("row").value()->value, "1");
  ASSERT_TRUE(fixture_->put("row", "2").ok());
  Scrub& scrub = fixture_->store().scrub();
  scrub.begin();
  for (int steps = 0; steps < 50; ++steps) ASSERT_TRUE(scrub.step().ok());
  fixture_->store().settle();
  expect_unharmed();
  for (const auto& disk : faulty_) disk->clear_plan();
  EXPECT_EQ(fixture_->read_blob("b", ref).value(), content);
  EXPECT_TRUE(fixture_->put_blob("c", content).ok());
  expect_unharmed();
}

TEST_F(Scarce, a_drive_without_descriptors_is_read_around) {
  const std::string content = random_text(2, 300'000);
  const BlobRef ref = fixture_->put_blob("b", content).value();
  for (size_t drive = 0; drive < 3; ++drive) {
    no_descriptors(drive);
    EXPECT_EQ(fixture_->read_blob("b", ref).value(), content);
    faulty_[drive]->clear_plan();
  }
  fixture_->store().settle();
  expect_unharmed();
}

// The index writes its tables when a start ends what the last run left.
TEST_F(Scarce, an_index_waits_for_a_descriptor) {
  for (int i = 0; i < 50; ++i) {
    ASSERT_TRUE(fixture_->put("k" + std::to_string(i), random_text(3, 20'000)).ok());
  }
  fault::FaultPlan plan;
  plan.rules.push_back({.operation = fault::Operation::kOpen,
                        .path_contains = ".sst",
                        .times = 3,
                        .code = Code::kBusy});
  fixture_->stop();
  for (const auto& disk : faulty_) ASSERT_TRUE(disk->set_plan(plan).ok());
  ASSERT_TRUE(fixture_->start().ok());
  EXPECT_EQ(fixture_->get("k7").value()->value, random_text(3, 20'000));
  expect_unharmed();
  for (const auto& disk : faulty_) EXPECT_EQ(disk->rule_hits(), std::vector<uint64_t>{3});
}

TEST_F(Scarce, without_threads_a_start_says_so_and_a_later_one_finds_everything) {
  ASSERT_TRUE(fixture_->put("row", "1").ok());
  fixture_->stop();
  {
    const tests::NoThreads none;
    const Status started = fixture_->start();
    ASSERT_FALSE(started.ok());
    EXPECT_NE(started.error().message.find("ulimit -u"), std::string::npos)
        << started.error().message;
    EXPECT_EQ(started.error().message.find("accept-loss"), std::string::npos);
  }
  ASSERT_TRUE(fixture_->start().ok());
  EXPECT_EQ(fixture_->get("row").value()->value, "1");
  expect_unharmed();
}

}  // namespace
}  // namespace strata::store::local
