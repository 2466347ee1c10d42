// Nothing is removed, and no drive is retired, on the word of one read.
#include <gtest/gtest.h>

#include "tests/unit/replica/scrub_fixture.h"

namespace strata::store::local {
namespace {

using drive::Table;

// The files of a drive's index that end so and hold the text.
std::vector<std::string> index_files_with(io::FileSystem& disk, const std::string& drive,
                                          std::string_view end, std::string_view text) {
  std::vector<std::string> paths;
  const std::vector<std::string> names = disk.list(drive + "/index").value();
  for (const std::string& name : names) {
    const std::string path = io::join_path(drive + "/index", name);
    if (!name.ends_with(end)) continue;
    const ByteVector all = io::read_file(disk, path, kGiB).value();
    if (as_text(all).find(text) != std::string::npos) paths.push_back(path);
  }
  return paths;
}

// Flips a bit of the text in the table files of a stopped drive.
void damage_table_at(io::FileSystem& disk, const std::string& drive, std::string_view text) {
  tests::with_index(disk, drive, [](drive::Index& index) { ASSERT_TRUE(index.checkpoint().ok()); });
  const std::vector<std::string> paths = index_files_with(disk, drive, ".sst", text);
  ASSERT_FALSE(paths.empty());
  for (const std::string& path : paths) {
    ByteVector all = io::read_file(disk, path, kGiB).value();
    all[as_text(all).find(text)] ^= std::byte{1};
    ASSERT_TRUE(io::write_file_atomic(disk, path, all).ok());
  }
}

void damage_record(io::FileSystem& disk, const std::string& drive, Table table,
                   const std::string& key) {
  tests::with_index(disk, drive, [&](drive::Index& index) {
    ASSERT_TRUE(tests::flip_bit(index, table, key, 30));
  });
}

void lose_record(io::FileSystem& disk, const std::string& drive, Table table,
                 const std::string& key) {
  tests::with_index(disk, drive,
                    [&](drive::Index& index) { tests::remove_record(index, table, key); });
}

std::string key_of_blob(const BlobRef& ref) {
  return std::string(drive::Id128{ref.id.bytes}.key());
}

std::string file_of_blob(const std::string& drive, const BlobRef& ref) {
  const std::string hex = ref.id.to_hex();
  return drive + "/blobs/" + hex.substr(30) + "/" + hex;
}

class RetiringTheOnlyCopy : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(one_.start().ok());
    small_ = one_.put_blob("small", std::string(3000, 's')).value();
    large_ = one_.put_blob("large", content_).value();
    ASSERT_TRUE(one_.put("row", "the value of the row").ok());
    one_.stop();
  }
  void begin_replacement() {
    ASSERT_TRUE(one_.start().ok());
    ASSERT_TRUE(one_.store().replace_drive("/d0", {&disk_, "/d1"}).ok());
  }
  std::string first_drive() { return one_.store().status().drives.front().path; }
  void expect_the_move_waits() {
    for (int tries = 0; tries < 3; ++tries) ASSERT_FALSE(one_.resync().ok());
    EXPECT_EQ(first_drive(), "/d0");
    const std::string state = one_.store().status().drives.front().state;
    EXPECT_NE(state.find("strata drive accept-loss"), std::string::npos) << state;
  }

  const std::string content_ = tests::random_text(1, 200'000);
  io::MemoryFileSystem disk_;
  tests::ReplicaFixture one_{{&disk_}, 1};
  BlobRef small_;
  BlobRef large_;
};

TEST_F(RetiringTheOnlyCopy, waits_for_a_damaged_row_until_its_loss_is_accepted) {
  damage_record(disk_, "/d0", Table::kRows, "row");
  begin_replacement();
  EXPECT_EQ(one_.store().accept_drive_loss("/d0").error().code, Code::kConflict);
  ASSERT_NO_FATAL_FAILURE(expect_the_move_waits());
  EXPECT_FALSE(one_.get("row").ok());
  ASSERT_TRUE(one_.store().accept_drive_loss("/d0").ok());
  ASSERT_TRUE(one_.resync().ok());
  EXPECT_EQ(first_drive(), "/d1");
  EXPECT_EQ(one_.scan().value().size(), 2U);
  EXPECT_EQ(one_.read_blob("large", large_).value(), content_);
}

TEST_F(RetiringTheOnlyCopy, waits_for_a_damaged_body_until_it_is_deleted) {
  damage_record(disk_, "/d0", Table::kData, key_of_blob(small_));
  begin_replacement();
  ASSERT_NO_FATAL_FAILURE(expect_the_move_waits());
  ASSERT_TRUE(one_.drop_blob("small", small_).ok());
  ASSERT_TRUE(one_.resync().ok());
  EXPECT_EQ(first_drive(), "/d1");
}

TEST_F(RetiringTheOnlyCopy, waits_for_a_missing_file_until_it_is_back) {
  ASSERT_TRUE(disk_.rename(file_of_blob("/d0", large_), "/aside").ok());
  begin_replacement();
  ASSERT_NO_FATAL_FAILURE(expect_the_move_waits());
  ASSERT_TRUE(disk_.rename("/aside", file_of_blob("/d0", large_)).ok());
  ASSERT_TRUE(one_.resync().ok());
  EXPECT_EQ(first_drive(), "/d1");
  EXPECT_EQ(one_.read_blob("large", large_).value(), content_);
}

TEST_F(RetiringTheOnlyCopy, makes_a_copy_again_that_the_new_drive_did_not_keep) {
  begin_replacement();
  for (int steps = 0; !disk_.remove_file(file_of_blob("/d1", large_)).ok(); ++steps) {
    ASSERT_LT(steps, 100);
    ASSERT_TRUE(one_.store().resync().step().ok());
  }
  ASSERT_TRUE(one_.resync().ok());
  EXPECT_EQ(first_drive(), "/d1");
  const auto read = one_.read_blob("large", large_);
  EXPECT_TRUE(read.ok() && *read == content_);
}

class SecondWitness : public ScrubTest {
 protected:
  static constexpr std::string_view kValue = "the value of the row";
  bool has_row(size_t drive, const std::string& key) {
    bool has = false;
    tests::with_index(disks_[drive], folder(drive), [&](drive::Index& index) {
      has = !index.get(Table::kRows, key, drive::Tier::kDisk).value().value.empty();
    });
    return has;
  }
  void put_rows_and_stop() {
    for (int i = 0; i < 30; ++i) {
      ASSERT_TRUE(fixture_.put(std::to_string(i), std::string(kValue)).ok());
    }
    fixture_.stop();
  }
  io::MemoryFileSystem spare_;
};

TEST_F(SecondWitness, a_drive_with_a_damaged_table_is_replaced_from_the_other_copies) {
  put_rows_and_stop();
  damage_table_at(disks_[0], "/d0", kValue);
  ASSERT_TRUE(fixture_.start().ok());
  ASSERT_TRUE(fixture_.store().replace_drive("/d0", {&spare_, "/new"}).ok());
  const Status moved = fixture_.resync();
  ASSERT_TRUE(moved.ok()) << moved.error().to_string();
  fixture_.stop();
  tests::with_index(spare_, "/new", [](drive::Index& index) {
    EXPECT_EQ(tests::keys_of(index, Table::kRows).size(), 30U);
  });
}

TEST_F(SecondWitness, an_index_is_not_discarded_while_the_others_are_damaged_too) {
  put_rows_and_stop();
  for (const size_t drive : {1, 2}) damage_table_at(disks_[drive], folder(drive), kValue);
  const std::string mark = "/d0/" + std::string(drive::kIndexDamagedName);
  ASSERT_TRUE(io::write_file_atomic(disks_[0], mark, {}).ok());
  ASSERT_TRUE(fixture_.start().ok());
  const auto rows = fixture_.scan();
  EXPECT_TRUE(rows.ok() && rows->size() == 30);
}

TEST_F(SecondWitness, an_index_is_not_discarded_for_a_mark_alone) {
  put_rows_and_stop();
  const std::string mark = "/d0/" + std::string(drive::kIndexDamagedName);
  ASSERT_TRUE(io::write_file_atomic(disks_[0], mark, {}).ok());
  ASSERT_TRUE(fixture_.start().ok());
  fixture_.stop();
  EXPECT_TRUE(has_row(0, "7"));
  EXPECT_FALSE(disks_[0].info(mark).ok());
}

TEST_F(SecondWitness, a_drive_that_is_filled_does_not_call_absent_what_the_others_cannot_read) {
  put_rows_and_stop();
  for (const size_t drive : {1, 2}) damage_record(disks_[drive], folder(drive), Table::kRows, "7");
  ASSERT_TRUE(disks_[0].rename("/d0/index", "/aside").ok());
  ASSERT_TRUE(fixture_.start().ok());
  ASSERT_TRUE(fixture_.resync().ok());
  EXPECT_FALSE(fixture_.get("7").ok());
  EXPECT_FALSE(fixture_.scan().ok());
}

TEST_F(SecondWitness, a_damaged_row_is_not_removed_because_one_drive_lacks_it) {
  put_rows_and_stop();
  for (int i = 0; i < 30; ++i) {
    damage_record(disks_[0], "/d0", Table::kRows, std::to_string(i));
    lose_record(disks_[1], "/d1", Table::kRows, std::to_string(i));
  }
  ASSERT_TRUE(fixture_.start().ok());
  for (int i = 0; i < 30; ++i) (void)fixture_.get(std::to_string(i));
  fixture_.store().settle();
  fixture_.stop();
  for (int i = 0; i < 30; ++i) EXPECT_TRUE(has_row(0, std::to_string(i))) << i;
}

TEST_F(SecondWitness, a_drive_that_catches_up_loses_no_row_because_one_drive_lacks_it) {
  fixture_.stop();
  fixture_.disks()[0] = nullptr;
  ASSERT_TRUE(fixture_.start().ok());
  put_rows_and_stop();
  for (int i = 0; i < 30; ++i) lose_record(disks_[1], "/d1", Table::kRows, std::to_string(i));
  fixture_.disks()[0] = &disks_[0];
  ASSERT_TRUE(fixture_.start().ok());
  fixture_.stop();
  for (int i = 0; i < 30; ++i) EXPECT_TRUE(has_row(0, std::to_string(i))) << i;
}

TEST_F(SecondWitness, a_drive_that_was_away_does_not_serve_its_old_version_of_a_damaged_row) {
  for (const bool at_a_start : {true, false}) {
    const std::string key = at_a_start ? "a" : "b";
    ASSERT_TRUE(fixture_.put(key, "old").ok());
    fixture_.stop();
    fixture_.disks()[0] = nullptr;
    ASSERT_TRUE(fixture_.start().ok());
    ASSERT_TRUE(fixture_.put(key, std::string(kValue)).ok());
    fixture_.stop();
    for (const size_t drive : {1, 2})
      damage_record(disks_[drive], folder(drive), Table::kRows, key);
    if (at_a_start) fixture_.disks()[0] = &disks_[0];
    ASSERT_TRUE(fixture_.start().ok());
    if (!at_a_start) {
      ASSERT_TRUE(fixture_.store().return_drive({&disks_[0], "/d0"}).ok());
    }
    ASSERT_TRUE(fixture_.resync().ok());
    EXPECT_EQ(fixture_.store().status().drives_in_service(), 3U);
    EXPECT_FALSE(fixture_.get(key).ok()) << key;
  }
}

// A bucket is deleted on this answer.
TEST_F(SecondWitness, a_range_is_empty_only_if_every_drive_says_so) {
  ASSERT_TRUE(fixture_.put("only", "1").ok());
  behind_its_back(0,
                  [](drive::Index& index) { tests::remove_record(index, Table::kRows, "only"); });
  EXPECT_EQ(fixture_.scan({.from = "", .to = "", .rows_max = 1}).value().size(), 1U);
}

TEST_F(SecondWitness, a_scrub_keeps_the_last_good_body_of_a_blob_that_other_drives_own) {
  const std::string content = tests::random_text(1, 3000);
  const BlobRef ref = fixture_.put_blob("small", content).value();
  fixture_.stop();
  lose_record(disks_[0], "/d0", Table::kBlobs, key_of_blob(ref));
  for (const size_t drive : {1, 2}) {
    damage_record(disks_[drive], folder(drive), Table::kData, key_of_blob(ref));
  }
  ASSERT_TRUE(fixture_.start().ok());
  pass();
  const auto read = fixture_.read_blob("small", ref);
  EXPECT_TRUE(read.ok() && *read == content);
}

TEST_F(SecondWitness, a_file_is_no_orphan_while_other_drives_own_its_blob) {
  const BlobRef ref = fixture_.put_blob("large", tests::random_text(1, 200'000)).value();
  const std::string path = file_of_blob("/d0", ref);
  ASSERT_TRUE(disks_[0].rename(path, "/aside").ok());
  behind_its_back(0, [&](drive::Index& index) {
    tests::remove_record(index, Table::kBlobs, key_of_blob(ref));
  });
  ASSERT_TRUE(disks_[0].rename("/aside", path).ok());
  clock_.advance(std::chrono::hours(2));
  worker::Worker& sweep = *fixture_.store().workers().at(1).worker;
  for (int steps = 0; sweep.step().value().more; ++steps) ASSERT_LT(steps, 10'000);
  EXPECT_EQ(files(0).size(), 1U);
}

}  // namespace
}  // namespace strata::store::local
