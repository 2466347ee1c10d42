// Rebuilds, scrubs and moves where files of more than one index are damaged, or of the new drive.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/support/damage.h"
#include "tests/unit/replica/scrub_fixture.h"

namespace strata::store::local {
namespace {

// Merges a stopped drive's tables, and returns the path of the one that holds the text. Smaller
// files than `bytes_min` do not count.
std::string only_table_with(io::FileSystem& disk, const std::string& drive, std::string_view text,
                            size_t bytes_min = 0) {
  tests::with_index(disk, drive, tests::merge_tables);
  std::vector<std::string> paths = tests::paths_with(disk, drive + "/index", ".sst");
  std::erase_if(paths, [&](const std::string& path) {
    const ByteVector all = io::read_file(disk, path, kGiB).value();
    return all.size() < bytes_min || as_text(all).find(text) == std::string::npos;
  });
  CHECK(paths.size() == 1);
  return paths.front();
}

// More than a start can correct. percent: where in the file.
void damage_block(io::FileSystem& disk, const std::string& path, uint64_t percent) {
  const uint64_t at = disk.info(path).value().size_bytes * percent / 100;
  for (uint64_t i = 0; i < 4; ++i) tests::flip_in_file(disk, path, at + i);
}

class LostSegment : public ScrubTest {
 protected:
  static constexpr size_t kBlobs = 10;

  // All bodies lie in the first segment, which no start replays.
  void SetUp() override {
    ScrubTest::SetUp();
    for (size_t i = 0; i < kBlobs; ++i) {
      refs_.push_back(fixture_.put_blob(std::to_string(i), tests::random_text(i, 3'000)).value());
    }
    pass();
    fixture_.stop();
    for (size_t i = 0; i < kDrives; ++i) {
      tests::with_index(disks_[i], folder(i), [](drive::Index& index) {
        const auto here = [](const auto& work) { return work(); };
        ASSERT_TRUE(index.end_segment(here).ok());
        ASSERT_TRUE(index.checkpoint(here).ok());
      });
    }
  }
  void remove_first_segment(size_t drive) {
    const std::string path = folder(drive) + "/index/" + drive::segment_name(1);
    ASSERT_TRUE(disks_[drive].remove_file(path).ok());
  }

  std::vector<BlobRef> refs_;
};

TEST_F(LostSegment, makes_a_drive_no_witness_for_emptying_another) {
  // In the footer's padding, so that the drive can still serve.
  const std::string table = only_table_with(disks_[0], "/d0", "namelog");
  const uint64_t size = disks_[0].info(table).value().size_bytes;
  for (const uint64_t back : {20, 21}) tests::flip_in_file(disks_[0], table, size - back);
  const std::string mark = "/d0/" + std::string(drive::kIndexDamagedName);
  ASSERT_TRUE(io::write_file_atomic(disks_[0], mark, {}).ok());
  remove_first_segment(1);
  remove_first_segment(2);
  ASSERT_TRUE(fixture_.start().ok());
  for (size_t i = 0; i < kBlobs; ++i) {
    EXPECT_TRUE(fixture_.read_blob(std::to_string(i), refs_[i]).ok()) << i;
  }
}

TEST_F(LostSegment, is_made_up_for_by_a_scrub_that_nobody_asked_for) {
  remove_first_segment(1);
  ASSERT_TRUE(fixture_.start().ok());
  for (size_t steps = 0; steps < kPassStepsMax; ++steps) {
    const worker::Step step = scrub().step().value();
    fixture_.store().settle();
    if (!step.more && step.wait > std::chrono::seconds(1)) break;
  }
  EXPECT_EQ(fixture_.store().status().corrupt_healed, kBlobs);
}

using DamagedSources = ScrubTest;

TEST_F(DamagedSources, fill_a_drive_between_them) {
  constexpr size_t kRows = 100;
  const std::string value(2'000, 'v');
  for (size_t i = 0; i < kRows; ++i) ASSERT_TRUE(fixture_.put(fmt::format("{:03}", i), value).ok());
  const std::string away = fixture_.store().status().drives[2].id;
  fixture_.stop();
  damage_block(disks_[0], only_table_with(disks_[0], "/d0", value), 20);
  damage_block(disks_[1], only_table_with(disks_[1], "/d1", value), 80);
  fixture_.disks()[2] = nullptr;
  ASSERT_TRUE(fixture_.start().ok());
  ASSERT_TRUE(fixture_.store().replace_drive(away, {&disks_[2], "/new"}).ok());
  ASSERT_FALSE(fixture_.resync().ok()) << "the check at its end waits for the damaged tables";
  ASSERT_TRUE(fixture_.store().accept_drive_loss("/d0").ok());
  (void)fixture_.resync();  // the sweep that follows the move still meets the damage
  EXPECT_EQ(fixture_.store().status().drives[2].path, "/new");
  EXPECT_EQ(fixture_.scan().value().size(), kRows);
  fixture_.stop();
  tests::with_index(disks_[2], "/new", [&](drive::Index& index) {
    EXPECT_EQ(tests::keys_of(index, drive::Table::kRows).size(), kRows);
  });
}

class MoveOfTheOnlyCopy : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(one_.start().ok());
    for (int i = 0; i < 600; ++i) ASSERT_TRUE(one_.put_blob(std::to_string(i), "body").ok());
  }
  void expect_it_waits(std::string_view advice) {
    ASSERT_FALSE(one_.resync().ok());
    const DriveStatus old = one_.store().status().drives.front();
    EXPECT_EQ(old.path, "/d0");
    EXPECT_NE(old.state.find(advice), std::string::npos) << old.state;
  }

  io::MemoryFileSystem disk_;
  tests::ReplicaFixture one_{{&disk_}, 1};
};

TEST_F(MoveOfTheOnlyCopy, gives_up_no_bodies_because_a_damaged_table_was_accepted) {
  one_.stop();
  constexpr size_t kMoreThanReplayPoint = 2 * kKiB;
  damage_block(disk_, only_table_with(disk_, "/d0", "nameplaces", kMoreThanReplayPoint), 50);
  ASSERT_TRUE(one_.start().ok());
  ASSERT_TRUE(one_.store().replace_drive("/d0", {&disk_, "/d1"}).ok());
  expect_it_waits("has a damaged index");
  ASSERT_TRUE(one_.store().accept_drive_loss("/d0").ok());
  expect_it_waits("a salvage may get them back");
  ASSERT_TRUE(one_.store().accept_drive_loss("/d0").ok());
  ASSERT_TRUE(one_.resync().ok());
  EXPECT_EQ(one_.store().status().drives.front().path, "/d1");
}

TEST_F(MoveOfTheOnlyCopy, does_not_end_on_a_drive_that_would_not_open_again) {
  ASSERT_TRUE(one_.store().replace_drive("/d0", {&disk_, "/d1"}).ok());
  damage_block(disk_, tests::paths_with(disk_, "/d1/index", "MANIFEST-").at(0), 10);
  expect_it_waits("does not keep what it is given");
  one_.stop();
  one_.disks().push_back(&disk_);
  ASSERT_TRUE(one_.start().ok());
  EXPECT_EQ(one_.scan().value().size(), 600U);
}

}  // namespace
}  // namespace strata::store::local
