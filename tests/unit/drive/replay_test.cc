// A replay never goes back, and records that are lost are missed.
#include <thread>

#include "objstore/store/local/drive/log_head.h"
#include "tests/unit/drive/index_fixture.h"

namespace strata::drive {
namespace {

using Replay = IndexFixture;

TEST_F(Replay, does_not_put_old_records_over_newer_tables) {
  put(Table::kRows, "doc", "old");
  put(Table::kRows, "pad", std::string(5'000, 'p'));
  const uint64_t before = end();
  put(Table::kRows, "doc", "new");
  put(Table::kRows, "last", "row");
  ASSERT_TRUE(index_->checkpoint(here).ok());
  const uint64_t after = end();
  index_.reset();
  tests::zero_in_file(disk_, path(1), before, after - before);
  ASSERT_TRUE(open().ok());
  EXPECT_EQ(get(Table::kRows, "doc"), "new");
}

TEST_F(Replay, misses_a_record_that_the_tables_know_of) {
  put(Table::kRows, "doc", "old");
  const uint64_t before = end();
  put(Table::kRows, "doc", "new");
  ASSERT_TRUE(index_->checkpoint().ok());
  index_.reset();
  tests::zero_in_file(disk_, path(1), before, kRecordHeaderBytes);
  expect_damaged();
}

TEST_F(Replay, misses_flushed_records_whose_segment_was_cut_or_zeroed_after_a_kill) {
  put(Table::kRows, "first", "row");
  const uint64_t before = end();
  put(Table::kRows, "second", "row");
  const uint64_t after = end();
  ASSERT_TRUE(index_->update_head().ok());
  index_.reset();
  const tests::FolderContent whole = tests::folder_content(disk_, kFolder);
  tests::cut_file(disk_, path(1), before);
  expect_damaged();
  tests::restore_folder(disk_, kFolder, whole);
  tests::zero_in_file(disk_, path(1), before, after - before);
  expect_damaged();
}

TEST_F(Replay, keeps_the_last_flushed_record_when_only_its_value_is_bad) {
  Batch batch = index_->batch();
  batch.put(Table::kRows, "row", "names the value");
  batch.put(Table::kData, "value", std::string(100, 'v'));
  ASSERT_TRUE(index_->write(batch, true).ok());
  const uint64_t after = end();
  ASSERT_TRUE(index_->update_head().ok());
  index_.reset();
  tests::flip_in_file(disk_, path(1), after - 50);
  ASSERT_TRUE(open().ok());
  EXPECT_EQ(get(Table::kRows, "row"), "names the value");
}

TEST_F(Replay, does_not_cut_off_records_after_one_wrong_read) {
  for (uint64_t seed = 0; seed < 24; ++seed) {
    put(Table::kData, key(seed), std::string(200'000, 'v'));
    index_.reset();
    const fault::FaultRule once{.operation = fault::Operation::kRead,
                                .path_contains = ".seg",
                                .effect = fault::Effect::kFlipBit,
                                .skip = seed % 8,
                                .times = 1};
    ASSERT_TRUE(faulty_.set_plan({.seed = seed, .rules = {once}}).ok());
    ASSERT_TRUE(open().ok());
    ASSERT_EQ(count(Table::kData).value(), seed + 1);
  }
}

TEST_F(Replay, does_not_write_back_what_one_read_of_the_last_block_got_wrong) {
  for (uint64_t skip = 0; skip < 10; ++skip) {
    ASSERT_TRUE(index_->end_segment(here).ok());
    put(Table::kData, key(skip), std::string(3'900, 'v'));
    stop();
    const fault::FaultRule once{.operation = fault::Operation::kRead,
                                .path_contains = ".seg",
                                .effect = fault::Effect::kFlipBit,
                                .skip = skip,
                                .times = 1};
    ASSERT_TRUE(faulty_.set_plan({.seed = skip, .rules = {once}}).ok());
    ASSERT_TRUE(open().ok());
    ASSERT_TRUE(faulty_.set_plan({}).ok());
    put(Table::kRows, "row", "in the same block");
    ASSERT_TRUE(open().ok());
    ASSERT_EQ(get(Table::kData, key(skip)), std::string(3'900, 'v'));
  }
}

TEST_F(Replay, needs_no_segment_after_a_clean_stop_and_says_what_is_wrong_with_it) {
  put(Table::kData, "front", std::string(5'000, 'f'));
  put(Table::kRows, "row", "kept");
  put(Table::kData, "back", std::string(5'000, 'b'));
  stop();
  const tests::FolderContent whole = tests::folder_content(disk_, kFolder);
  const std::vector<std::function<void()>> damages = {
      [&] { tests::cut_file(disk_, path(1), 8'192); },
      [&] { tests::zero_in_file(disk_, path(1), 8'192, 4'096); },
      [&] { ASSERT_TRUE(disk_.remove_file(path(1)).ok()); }};
  for (const auto& damage : damages) {
    index_.reset();
    tests::restore_folder(disk_, kFolder, whole);
    damage();
    ASSERT_TRUE(open().ok());
    ASSERT_EQ(index_->damage_at_open().size(), 1u);
    EXPECT_EQ(index_->damage_at_open()[0].reason, kReasonIndexDamaged);
    EXPECT_EQ(get(Table::kRows, "row"), "kept");
    put(Table::kData, "later", "value");
    index_.reset();
    ASSERT_TRUE(io::write_file_atomic(disk_, path(1), whole.at(path(1))).ok());
    ASSERT_TRUE(open().ok());
    EXPECT_EQ(get(Table::kData, "back"), std::string(5'000, 'b')) << "from the good copy";
    EXPECT_EQ(get(Table::kData, "later"), "value");
  }
}

TEST_F(Replay, does_without_a_damaged_or_missing_head) {
  const std::string head = io::join_path(kFolder, kLogHeadName);
  put(Table::kRows, "row", "kept");
  stop();
  tests::flip_in_file(disk_, head, 14);
  ASSERT_TRUE(open().ok());
  EXPECT_EQ(index_->damage_at_open().size(), 1u);
  index_.reset();
  ASSERT_TRUE(read_log_head(disk_, kFolder).ok()) << "written anew";
  ASSERT_TRUE(disk_.remove_file(head).ok());
  ASSERT_TRUE(open().ok());
  EXPECT_EQ(get(Table::kRows, "row"), "kept");
}

TEST_F(Replay, does_without_a_head_that_cannot_be_read) {
  put(Table::kRows, "row", "kept");
  const fault::FaultRule bad{.operation = fault::Operation::kRead, .path_contains = "/head"};
  ASSERT_TRUE(faulty_.set_plan({.rules = {bad}}).ok());
  ASSERT_TRUE(open().ok());
  EXPECT_EQ(index_->damage_at_open().size(), 1u);
  EXPECT_EQ(get(Table::kRows, "row"), "kept");
}

TEST_F(Replay, does_without_a_segment_whose_end_cannot_be_read_after_a_clean_stop) {
  put(Table::kRows, "row", "kept");
  stop();
  const fault::FaultRule bad{.operation = fault::Operation::kRead,
                             .path_contains = segment_name(1)};
  ASSERT_TRUE(faulty_.set_plan({.rules = {bad}}).ok());
  ASSERT_TRUE(open().ok());
  EXPECT_EQ(index_->damage_at_open().size(), 1u);
  EXPECT_EQ(get(Table::kRows, "row"), "kept");
}

TEST_F(Replay, what_it_would_need_is_verified_while_the_index_is_open) {
  put(Table::kRows, "row", "kept");
  ASSERT_TRUE(index_->verify_replay().ok());
  tests::flip_in_file(disk_, path(1), 3);
  EXPECT_EQ(index_->verify_replay().error().reason, kReasonIndexDamaged);
  ASSERT_TRUE(index_->checkpoint(here).ok());
  EXPECT_TRUE(index_->verify_replay().ok());

  for (const std::string_view name : {"MANIFEST-", "CURRENT"}) {
    const std::string file = tests::paths_with(disk_, kFolder, name).at(0);
    const uint64_t last = disk_.info(file).value().size_bytes - 2;
    ASSERT_TRUE(index_->verify_manifest().ok());
    tests::flip_in_file(disk_, file, last);
    EXPECT_EQ(index_->verify_manifest().error().reason, kReasonIndexDamaged);
    tests::flip_in_file(disk_, file, last);
  }
}

TEST_F(Replay, only_the_writer_reaches_a_segment) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const auto write = [this] { put(Table::kRows, "row", "value"); };
  EXPECT_DEATH(std::thread(write).join(), "only the index's writer");
  EXPECT_DEATH(std::thread([this] { index_->take_writer(); }).join(), "one writer at a time");
  index_->release_writer();
  std::thread([&] {
    index_->take_writer();
    write();
  }).join();
  EXPECT_EQ(get(Table::kRows, "row"), "value");
}

}  // namespace
}  // namespace strata::drive
