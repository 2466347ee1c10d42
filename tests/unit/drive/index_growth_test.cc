// An index with little memory: how it uses the budget, and how often it rewrites its records.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>

#include "common/base/log.h"
#include "objstore/store/local/drive/index.h"
#include "tests/disk/faulty_file_system.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/index_access.h"

namespace strata::drive {
namespace {

class IndexGrowth : public ::testing::Test {
 protected:
  static constexpr size_t kBudgetBytes = kMiB;
  static constexpr size_t kRowBytes = 1000;
  static constexpr size_t kRowsInBudget = kBudgetBytes / kRowBytes;

  void SetUp() override { log::start(log::Level::kOff, log::Format::kHuman); }
  void TearDown() override {
    index_.reset();
    log::start(log::Level::kWarning, log::Format::kHuman);
  }

  void open(uint64_t disk_bytes) {
    index_.reset();
    disk_.set_capacity(disk_bytes);
    index_ = Index::open(faulty_, "/index", cache_, [](const Error&) {}).value();
  }
  static std::string key(char kind, size_t number) { return fmt::format("{}{:010}", kind, number); }
  void put(Table table, std::string_view name) {
    Batch batch = index_->batch();
    batch.put(table, name, std::string(kRowBytes, 'r'));
    ASSERT_TRUE(index_->write(batch, false).ok());
  }
  // Of all table files that were there at one of these calls.
  uint64_t table_bytes_seen() {
    index_->wait_for_merges();
    const std::vector<IndexFile> files = index_->files().value();
    for (const IndexFile& file : files) seen_[file.number] = file.size_bytes;
    uint64_t total = 0;
    for (const auto& [number, bytes] : seen_) total += bytes;
    return total;
  }

  io::MemoryFileSystem disk_;
  fault::FaultyFileSystem faulty_{disk_};
  IndexCache cache_{kMiB, kBudgetBytes};
  std::unique_ptr<Index> index_;
  std::map<uint64_t, uint64_t> seen_;
};

TEST_F(IndexGrowth, one_table_may_use_the_memory_that_the_others_leave) {
  open(64 * kGiB);
  const uint64_t before = table_bytes_seen();
  for (size_t i = 0; i < kRowsInBudget / 3; ++i) put(Table::kRows, key('o', i));
  EXPECT_EQ(table_bytes_seen(), before);
}

TEST_F(IndexGrowth, all_tables_together_stay_within_the_budget) {
  open(64 * kGiB);
  for (size_t i = 0; i < kRowsInBudget / 4; ++i) {
    for (const Table table : {Table::kRows, Table::kBlobs, Table::kDropped, Table::kLog}) {
      put(table, key('o', i));
    }
  }
  EXPECT_GT(table_bytes_seen(), kBudgetBytes / 2);
}

TEST_F(IndexGrowth, a_kind_with_many_rows_ends_its_file) {
  open(kGiB);
  for (size_t i = 0; i < kRowsInBudget / 2; ++i) put(Table::kRows, key('e', i));
  put(Table::kRows, key('b', 0));
  tests::merge_tables(*index_);
  const size_t files = index_->files().value().size();
  for (const char kind : {'b', 'o', 'v'}) put(Table::kRows, key(kind, 0));
  tests::merge_tables(*index_);
  EXPECT_EQ(index_->files().value().size(), files + 1);
}

TEST_F(IndexGrowth, scattered_rows_are_rewritten_a_few_times_only) {
  constexpr size_t kRows = 16'000;
  constexpr size_t kStride = 9'887;
  open(kGiB);
  for (size_t i = 0; i < kRows; ++i) {
    put(Table::kRows, key('o', i * kStride % kRows));
    if (i % 100 == 0) table_bytes_seen();
  }
  EXPECT_LT(table_bytes_seen(), 6 * kRows * kRowBytes);
}

TEST_F(IndexGrowth, places_of_ascending_blobs_take_less_than_two_writes_each) {
  constexpr size_t kBlobs = 20'000;
  constexpr size_t kPlaceBytes = 30;
  open(64 * kMiB);
  for (size_t i = 0; i < kBlobs; ++i) {
    Batch batch = index_->batch();
    batch.put(Table::kData, key('b', i), std::string(kRowBytes, 'r'));
    ASSERT_TRUE(index_->write(batch, false).ok());
    if (i % 100 == 0) table_bytes_seen();
  }
  EXPECT_LT(table_bytes_seen(), kBlobs * kPlaceBytes * 19 / 10);
}

// A whole key for each block of rows would take more than the cache.
TEST_F(IndexGrowth, a_look_up_among_keys_with_a_long_common_prefix_reads_one_block) {
  constexpr size_t kRows = 8'000;
  constexpr size_t kStride = 4'943;
  const auto name = [](size_t i) { return std::string(900, 'o') + key('/', i % kRows); };
  open(kGiB);
  for (size_t i = 0; i < kRows; ++i) put(Table::kRows, name(i));
  tests::merge_tables(*index_);
  const fault::FaultRule count_reads{.operation = fault::Operation::kRead,
                                     .effect = fault::Effect::kDelay};
  ASSERT_TRUE(faulty_.set_plan({.rules = {count_reads}}).ok());
  for (size_t i = 0; i < kRows; ++i) {
    ASSERT_EQ(index_->get(Table::kRows, name(i * kStride), Tier::kDisk)->value.size(), kRowBytes);
  }
  EXPECT_LT(faulty_.rule_hits().at(0), kRows * 11 / 10);
}

TEST_F(IndexGrowth, a_power_cut_among_flushes_for_memory_loses_no_write_of_any_table) {
  constexpr std::array kWritten = {Table::kRows, Table::kBlobs, Table::kLog};
  SeededRandom random(1);
  size_t acknowledged = 0;
  open(kGiB);
  for (uint64_t mutations = 20; mutations < 120; mutations += 11) {
    disk_.cut_after(mutations);
    for (;; ++acknowledged) {
      Batch batch = index_->batch();
      for (const Table table : kWritten) {
        batch.put(table, key('o', acknowledged), std::string(kBudgetBytes / 32, 'r'));
      }
      if (!index_->write(batch, true).ok()) break;
    }
    index_.reset();
    disk_.crash(random);
    open(kGiB);
    const std::vector<std::string> rows = tests::keys_of(*index_, Table::kRows);
    ASSERT_GE(rows.size(), acknowledged) << mutations;
    for (const Table table : kWritten) ASSERT_EQ(tests::keys_of(*index_, table), rows) << mutations;
    acknowledged = rows.size();
  }
}

}  // namespace
}  // namespace strata::drive
