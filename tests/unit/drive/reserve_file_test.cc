// The space that a drive holds for its index.
#include <gtest/gtest.h>

#include <thread>

#include "objstore/store/local/drive/reserve_file.h"
#include "tests/disk/faulty_file_system.h"
#include "tests/disk/memory_file_system.h"

namespace strata::drive {
namespace {

constexpr uint64_t kCapacity = 32 * kMiB;
constexpr uint64_t kHeld = 4 * kMiB;

class ReserveFileTest : public ::testing::Test {
 protected:
  void SetUp() override {
    share_ = ledger_.join(disk_, "/", io::SpaceLedger::User::kDrive).value();
    ASSERT_TRUE(disk_.open("/identity", {.write = true, .create = true}).ok());  // a drive's folder
    reserve_.emplace(wiring());
    others_ = disk_.open("/others", {.write = true, .create = true}).value();
    written_ = disk_.open("/index", {.write = true, .create = true}).value();
  }
  ReserveFile::Deps wiring() {
    return {
        .files = disk_, .path = "/reserve", .bytes = kHeld, .share = *share_, .lacking = [this] {
          ++asked_;
        }};
  }
  // Until all of the space is held.
  void begin() {
    reserve_->begin();
    reserve_->hold();
    while (!reserve_->is_whole()) std::this_thread::yield();
  }
  uint64_t free() { return disk_.space("/").value().available_bytes; }
  // Other programs take all that is free.
  void fill() {
    const uint64_t size = others_->size().value();
    ASSERT_TRUE(others_->allocate(size, free()).ok());
    ASSERT_EQ(free(), 0u);
  }
  Status write(ReserveFile::Use use, uint64_t bytes) {
    const ByteVector data(bytes, std::byte{7});
    const uint64_t at = written_->size().value();
    return reserve_->with_space(use, bytes, [&] { return written_->write_at(at, data); });
  }

  std::atomic<int> asked_{0};
  io::MemoryFileSystem disk_{{.capacity_bytes = kCapacity}};
  io::SpaceLedger ledger_;
  std::unique_ptr<io::SpaceShare> share_;
  std::optional<ReserveFile> reserve_;
  std::unique_ptr<io::File> others_;
  std::unique_ptr<io::File> written_;
};

TEST_F(ReserveFileTest, writes_go_on_when_others_have_filled_the_disk) {
  begin();
  EXPECT_EQ(asked_, 0);
  fill();
  EXPECT_TRUE(write(ReserveFile::Use::kLog, kHeld / 8).ok());
  while (asked_ == 0) std::this_thread::yield();  // the index is to make room itself
  EXPECT_TRUE(write(ReserveFile::Use::kTable, kMiB).ok());
  EXPECT_FALSE(reserve_->is_whole());
  while (!share_->is_full()) std::this_thread::yield();  // it looks at the disk now and then
  reserve_->end();
}

TEST_F(ReserveFileTest, merging_uses_it_only_to_win_space_back) {
  begin();
  fill();
  EXPECT_EQ(write(ReserveFile::Use::kMerge, 100'000).error().code, Code::kNoSpace);
  const ReserveFile::MergeToReclaim merging(&*reserve_);
  EXPECT_TRUE(write(ReserveFile::Use::kMerge, 100'000).ok());
  EXPECT_EQ(write(ReserveFile::Use::kMerge, kHeld).error().code, Code::kNoSpace);
  EXPECT_GE(reserve_->bytes_left(), kHeld / 2);
  reserve_->end();
}

TEST_F(ReserveFileTest, a_write_without_room_waits_for_it_and_the_space_is_taken_back) {
  begin();
  fill();
  EXPECT_EQ(write(ReserveFile::Use::kFile, 2 * kHeld).error().code, Code::kNoSpace);
  std::thread writer([&] { EXPECT_TRUE(write(ReserveFile::Use::kLog, 2 * kHeld).ok()); });
  while (!reserve_->is_waited_for()) std::this_thread::yield();
  EXPECT_EQ(reserve_->bytes_left(), 0u);
  ASSERT_TRUE(others_->truncate(0).ok());
  writer.join();
  while (!reserve_->is_whole()) std::this_thread::yield();
  EXPECT_FALSE(share_->is_full());
}

TEST_F(ReserveFileTest, tables_are_written_out_of_the_little_that_a_start_has_found) {
  reserve_.reset();
  const auto file = disk_.open("/reserve", {.write = true, .create = true}).value();
  ASSERT_TRUE(file->allocate(0, kHeld / 8).ok());
  fill();
  reserve_.emplace(wiring());
  reserve_->begin();
  reserve_->hold();
  EXPECT_TRUE(write(ReserveFile::Use::kTable, 100'000).ok());
  reserve_->end();
}

TEST_F(ReserveFileTest, no_write_waits_before_the_drive_is_open_or_when_it_is_closed) {
  begin();
  reserve_->end();
  fill();
  reserve_.emplace(wiring());
  EXPECT_EQ(reserve_->bytes_left(), kHeld) << "what the last run held";
  EXPECT_TRUE(write(ReserveFile::Use::kTable, kHeld).ok()) << "an opening may use all of it";
  EXPECT_EQ(write(ReserveFile::Use::kLog, 4096).error().code, Code::kNoSpace);
  reserve_->begin();
  std::thread closing([&] {
    while (!reserve_->is_waited_for()) std::this_thread::yield();
    reserve_->end();
  });
  EXPECT_EQ(write(ReserveFile::Use::kLog, 4096).error().code, Code::kNoSpace);
  closing.join();
}

TEST_F(ReserveFileTest, is_not_created_in_the_mount_point_of_a_disk_that_has_just_gone) {
  ASSERT_TRUE(disk_.create_directory("/d").ok());
  ASSERT_TRUE(disk_.open("/d/identity", {.write = true, .create = true}).ok());
  fault::FaultyFileSystem faulty(disk_);
  const auto delay = [&](fault::Operation operation) {
    fault::FaultPlan plan;
    plan.rules.push_back(
        {.operation = operation, .effect = fault::Effect::kDelay, .delay = fault::kMaxDelay});
    ASSERT_TRUE(faulty.set_plan(std::move(plan)).ok());
  };
  ReserveFile reserve(
      {.files = faulty, .path = "/d/reserve", .bytes = kHeld, .share = *share_, .lacking = [] {}});
  delay(fault::Operation::kSpace);
  reserve.begin();
  reserve.hold();
  while (faulty.injected() < 1) std::this_thread::yield();
  // The background has seen the drive's folder, and is about to open the file.
  delay(fault::Operation::kOpen);
  while (faulty.injected() < 2) std::this_thread::yield();
  EXPECT_TRUE(disk_.rename("/d", "/away").ok());
  EXPECT_TRUE(disk_.create_directory("/d").ok());
  faulty.clear_plan();
  reserve.end();
  EXPECT_EQ(disk_.list("/d").value(), std::vector<std::string>());
  EXPECT_TRUE(disk_.info("/away/reserve").ok());
}

}  // namespace
}  // namespace strata::drive
