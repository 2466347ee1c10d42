// What a start makes of an index's segments: torn ends, damage, and files that are missing.
#include <gtest/gtest.h>

#include "common/base/log.h"
#include "objstore/store/local/drive/index.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/damage.h"

namespace strata::drive {
namespace {

class Segments : public ::testing::Test {
 protected:
  void SetUp() override {
    log::start(log::Level::kOff, log::Format::kHuman);
    ASSERT_TRUE(io::create_directories(disk_, "/index").ok());
    ASSERT_TRUE(open().ok());
  }
  void TearDown() override { log::start(log::Level::kWarning, log::Format::kHuman); }

  Status open() {
    index_.reset();
    TRY_ASSIGN(index_, Index::open(disk_, "/index", cache_, [](const Error&) {}));
    return {};
  }
  // A row and a value under the key. Returns where the record ends.
  uint64_t write(const std::string& key, size_t bytes, bool synced = true) {
    Batch batch = index_->batch();
    batch.put(Table::kRows, key, "row");
    batch.put(Table::kData, key, std::string(bytes, key[0]));
    EXPECT_TRUE(index_->write(batch, synced).ok());
    return index_->segments().value().back().bytes;
  }
  static std::string keys(const Index& index) {
    std::string found;
    Cursor rows = index.cursor(Table::kRows);
    for (rows.seek(""); rows.valid(); rows.next()) found += rows.key();
    return found;
  }
  void end_segment() {
    ASSERT_TRUE(index_->end_segment([](const auto& work) { return work(); }).ok());
  }
  static std::string path(uint32_t number) { return "/index/" + segment_name(number); }
  std::unique_ptr<io::File> file(uint32_t number) {
    return disk_.open(path(number), {.write = true}).value();
  }
  void flip(uint64_t at) {
    std::array<std::byte, 1> one{};
    ASSERT_EQ(file(1)->read_at(at, one).value(), 1u);
    one[0] ^= std::byte{0x10};
    ASSERT_TRUE(file(1)->write_at(at, one).ok());
  }
  void expect_damaged() {
    const Status opened = open();
    ASSERT_FALSE(opened.ok());
    EXPECT_EQ(opened.error().reason, kReasonIndexDamaged);
    EXPECT_NE(opened.error().message.find(".seg"), std::string::npos);
  }

  io::MemoryFileSystem disk_;
  IndexCache cache_{kMiB};
  std::unique_ptr<Index> index_;
};

TEST_F(Segments, a_changed_byte_of_a_flushed_header_or_operation_is_damage) {
  const uint64_t begin = write("a", 100);
  write("b", 0);
  write("c", 100);
  index_.reset();
  for (uint64_t at = begin; at < begin + kRecordHeaderBytes + 11; ++at) {
    flip(at);
    expect_damaged();
    flip(at);
  }
  ASSERT_TRUE(open().ok());
  EXPECT_EQ(keys(*index_), "abc");
}

TEST_F(Segments, zeros_in_front_of_a_flushed_record_are_damage_however_many_they_are) {
  for (const size_t bytes : {100u, 4'000u, 9'000u, 131'000u, 300'000u}) {
    index_.reset();
    tests::restore_folder(disk_, "/index", {});
    ASSERT_TRUE(open().ok());
    const uint64_t begin = write("a", 100);
    const uint64_t end = write("b", bytes);
    write("c", 0);
    index_.reset();
    ASSERT_TRUE(file(1)->write_at(begin, ByteVector(end - begin)).ok());
    ASSERT_TRUE(disk_.remove_file("/index/head").ok());  // it would tell of the loss too
    SCOPED_TRACE(bytes);
    expect_damaged();
  }
}

TEST_F(Segments, a_changed_byte_of_a_flushed_value_costs_that_value_only) {
  const uint64_t end = write("a", 100);
  write("b", 100);
  index_->seal();
  flip(end - 50);
  ASSERT_TRUE(open().ok());
  EXPECT_EQ(keys(*index_), "ab");
  EXPECT_EQ(index_->get(Table::kData, "b", Tier::kDisk).value().value, std::string(100, 'b'));
}

TEST_F(Segments, a_torn_value_takes_its_record_and_all_later_ones_along_for_good) {
  write("a", 100);
  const uint64_t end = write("b", 9'000, false);
  write("c", 100, false);
  index_.reset();
  flip(end - 5'000);
  ASSERT_TRUE(open().ok());
  EXPECT_EQ(keys(*index_), "a");
  write("d", 9'000);  // ends where the record of c began
  ASSERT_TRUE(open().ok());
  EXPECT_EQ(keys(*index_), "ad");
}

TEST_F(Segments, a_value_that_is_a_copy_of_a_segment_is_not_taken_for_records) {
  for (const char* key : {"a", "b", "c"}) write(key, 1'000);
  const ByteVector copy = io::read_file(disk_, path(1), kMiB).value();
  ASSERT_TRUE(index_->checkpoint().ok());
  end_segment();
  Batch batch = index_->batch();
  batch.put(Table::kData, "copy", as_text(Bytes(copy)));
  ASSERT_TRUE(index_->write(batch, true).ok());
  index_.reset();
  ASSERT_TRUE(file(2)->write_at(kRecordHeaderBytes, ByteVector(kRecordHeaderBytes)).ok());
  ASSERT_TRUE(open().ok());
  EXPECT_EQ(keys(*index_), "abc");
}

TEST_F(Segments, the_only_one_is_missed) {
  write("a", 100);
  index_.reset();
  ASSERT_TRUE(disk_.remove_file(path(1)).ok());
  expect_damaged();
}

TEST_F(Segments, the_newest_one_is_missed) {
  end_segment();
  write("a", 100);
  index_.reset();
  ASSERT_TRUE(disk_.remove_file(path(2)).ok());
  expect_damaged();
}

TEST_F(Segments, one_that_has_lost_its_end_is_damaged) {
  const uint64_t end = write("a", 100);
  write("b", 100);
  end_segment();
  index_.reset();
  ASSERT_TRUE(file(1)->truncate(end).ok());
  expect_damaged();
}

TEST_F(Segments, an_old_one_that_is_missing_costs_its_values_only) {
  write("a", 100);
  end_segment();
  ASSERT_TRUE(index_->checkpoint().ok());
  ASSERT_TRUE(disk_.remove_file(path(1)).ok());
  ASSERT_TRUE(open().ok());
  EXPECT_EQ(keys(*index_), "a");
  const auto value = index_->get(Table::kData, "a", Tier::kDisk);
  EXPECT_EQ(value.error().code, Code::kCorrupt);
  EXPECT_NE(value.error().reason, kReasonIndexDamaged);
}

TEST_F(Segments, tables_are_not_written_ahead_of_records_that_are_not_flushed) {
  write("a", 100, false);
  ASSERT_TRUE(index_->checkpoint().ok());
  disk_.cut_after(0);
  index_.reset();
  SeededRandom random(1);
  disk_.crash(random, {.survival = io::Survival::kNothing});
  ASSERT_TRUE(open().ok());
  EXPECT_EQ(index_->get(Table::kData, "a", Tier::kDisk).value().value, std::string(100, 'a'));
}

TEST_F(Segments, a_reader_keeps_the_tables_that_the_writer_merges_away) {
  for (const char* key : {"a", "b", "c"}) {
    Batch batch = index_->batch();
    for (size_t table = 0; table < kTables; ++table) batch.put(static_cast<Table>(table), key, "v");
    ASSERT_TRUE(index_->write(batch, true).ok());
    ASSERT_TRUE(index_->checkpoint().ok());
  }
  index_.reset();  // beside a merge the reader would have to try again
  const auto reader = Index::open_to_read(disk_, "/index", cache_).value();
  for (const std::string& table : tests::paths_with(disk_, "/index", ".sst")) {
    ASSERT_TRUE(disk_.remove_file(table).ok());
  }
  for (size_t table = 0; table < kTables; ++table) {
    const auto found = reader->get(static_cast<Table>(table), "a", Tier::kDisk);
    ASSERT_TRUE(found.ok()) << found.error().to_string();
    EXPECT_EQ(found->value, "v");
  }
}

TEST_F(Segments, a_reader_beside_the_writer_sees_what_the_tables_lack) {
  for (const char* key : {"a", "b", "c"}) write(key, 100);
  end_segment();
  ASSERT_TRUE(index_->checkpoint().ok());
  write("d", 100);
  Batch batch = index_->batch();
  batch.remove(Table::kRows, "b");
  batch.remove(Table::kRows, "c");
  for (const char* key : {"1", "2", "3"}) batch.put(Table::kLog, key, "entry");
  batch.remove_range(Table::kLog, "1", "3");
  ASSERT_TRUE(index_->write(batch, true).ok());
  const auto reader = Index::open_to_read(disk_, "/index", cache_).value();
  EXPECT_EQ(keys(*reader), "ad");
  Cursor entries = reader->cursor(Table::kLog);
  entries.seek("");
  EXPECT_EQ(entries.key(), "3");
  EXPECT_EQ(reader->get(Table::kData, "d", Tier::kDisk).value().value, std::string(100, 'd'));
}

}  // namespace
}  // namespace strata::drive
