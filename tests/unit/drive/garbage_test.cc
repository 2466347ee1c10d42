// What the collector frees of an index, and what it leaves alone.
#include "objstore/store/local/drive/garbage.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "tests/disk/memory_file_system.h"
#include "tests/support/format1_index.h"

namespace strata::drive {
namespace {

class Garbage : public ::testing::Test {
 protected:
  static constexpr uint64_t kDiskBytes = 256 * kMiB;  // segments of 1 MiB
  static constexpr size_t kLarge = 32 * kKiB;

  void SetUp() override {
    ASSERT_TRUE(disk_.create_directory("/index").ok());
    reopen();
  }
  void reopen() {
    index_.reset();
    const auto failed = [](const Error& error) { ADD_FAILURE() << error.to_string(); };
    index_ = Index::open(disk_, "/index", cache_, failed).value();
  }
  static std::string key(size_t number) { return std::to_string(1'000'000'000'000'000 + number); }
  static std::string value(size_t number, size_t bytes) {
    return key(number).append(bytes - key(number).size(), 'v');
  }
  static Status check(std::string_view of, std::string_view read) {
    if (read.starts_with(of) && read.find_first_not_of('v', of.size()) == std::string::npos) {
      return {};
    }
    return Error(Code::kCorrupt, "it is not what was put");
  }
  void put(size_t count, size_t bytes) {
    Batch batch = index_->batch();
    for (size_t i = 0; i < count; ++i) {
      batch.put(Table::kData, key(i), value(i, bytes));
      if (batch.bytes() < 4 * kLarge && i + 1 < count) continue;
      ASSERT_TRUE(index_->write(batch, true).ok());
      batch.clear();
    }
  }
  void remove(size_t from, size_t to, size_t stride) {
    Batch batch = index_->batch();
    for (size_t i = from; i < to; i += stride) batch.remove(Table::kData, key(i));
    ASSERT_TRUE(index_->write(batch, true).ok());
  }
  // Returns the steps that did something.
  Result<int> collect(Urgency urgency, uint64_t room = kDiskBytes) {
    GarbageCollector collector({.index = *index_,
                                .capacity_bytes = kDiskBytes,
                                .usable_bytes = [room] { return room; },
                                .usable = [] { return Status(); },
                                .as_writer = [](const auto& work) { return work(); },
                                .check_value = check});
    for (int steps = 0; steps < 100; ++steps) {
      TRY_ASSIGN(const bool worked, collector.step(urgency));
      if (!worked) return steps;
    }
    return Error(Code::kTimeout, "it does not come to an end");
  }
  // RocksDB removes files in the background; closing waits for that.
  uint64_t used_when_closed() {
    index_.reset();
    const uint64_t used = kDiskBytes - disk_.space("/").value().available_bytes;
    reopen();
    return used;
  }
  static std::string path(const SegmentUsage& segment) {
    return "/index/" + segment_name(segment.number);
  }
  bool has_file(const SegmentUsage& segment) { return disk_.info(path(segment)).ok(); }
  void expect_odd_ones(size_t count) {
    for (size_t i = 0; i < count; ++i) {
      ASSERT_EQ(index_->get(Table::kData, key(i), Tier::kDisk).value().value,
                i % 2 == 0 ? "" : value(i, kLarge));
    }
  }

  io::MemoryFileSystem disk_{{.capacity_bytes = kDiskBytes}};
  IndexCache cache_{kMiB};
  std::unique_ptr<Index> index_;
};

TEST_F(Garbage, from_before_a_restart_goes_from_tables_and_segments) {
  for (const size_t bytes : {size_t{400}, kLarge}) {
    put(4 * kMiB / bytes, bytes);
    remove(0, 4 * kMiB / bytes, 1);
    reopen();
    ASSERT_TRUE(collect(Urgency::kIdle).ok());
    EXPECT_LT(used_when_closed(), kMiB / 4) << bytes;
  }
}

TEST_F(Garbage, between_live_values_goes_with_little_room) {
  put(256, kLarge);
  remove(0, 256, 2);
  EXPECT_EQ(collect(Urgency::kShortOfSpace, 0).error().code, Code::kNoSpace);
  ASSERT_TRUE(collect(Urgency::kShortOfSpace, 2 * kMiB).ok());
  EXPECT_LT(used_when_closed(), 128 * kLarge + kMiB / 2);
  expect_odd_ones(256);
}

TEST_F(Garbage, in_young_files_goes_on_a_busy_drive_and_old_files_are_not_copied) {
  put(320, kLarge);
  reopen();
  const std::vector<SegmentUsage> before = index_->segments().value();
  remove(128, 320, 2);
  ASSERT_TRUE(collect(Urgency::kBusy).ok());
  EXPECT_TRUE(has_file(before.front()));
  EXPECT_FALSE(has_file(before.end()[-2]));
}

TEST_F(Garbage, of_a_few_deletes_among_many_keys_rewrites_nothing) {
  put(30'000, 400);
  remove(0, 30'000, 100);
  EXPECT_EQ(collect(Urgency::kIdle).value(), 0);
}

TEST_F(Garbage, of_commits_beside_live_values_is_not_worth_a_second_write) {
  for (size_t i = 0; i < 2'000; ++i) {
    Batch batch = index_->batch();
    batch.put(Table::kRows, key(i), std::string(500, 'r'));
    batch.put(Table::kData, key(i), value(i, 2'000));
    ASSERT_TRUE(index_->write(batch, true).ok());
  }
  EXPECT_EQ(collect(Urgency::kIdle).value(), 0);
}

TEST_F(Garbage, of_rows_alone_leaves_no_segment_behind) {
  for (size_t i = 0; i < 256; ++i) {
    Batch batch = index_->batch();
    batch.put(Table::kRows, "row", value(i, kLarge));
    ASSERT_TRUE(index_->write(batch, true).ok());
  }
  ASSERT_TRUE(collect(Urgency::kIdle).ok());
  EXPECT_LT(used_when_closed(), kMiB / 2);
  EXPECT_EQ(index_->get(Table::kRows, "row", Tier::kDisk).value().value, value(255, kLarge));
}

TEST_F(Garbage, goes_from_a_segment_with_a_bad_value_when_that_has_been_repaired) {
  put(256, kLarge);
  ASSERT_TRUE(index_->checkpoint().ok());
  const SegmentUsage first = index_->segments().value().front();
  const auto file = disk_.open(path(first), {.write = true}).value();
  ASSERT_TRUE(file->write_at(kLarge + kLarge / 2, as_bytes("damage")).ok());
  remove(0, 256, 2);
  ASSERT_TRUE(collect(Urgency::kShortOfSpace).ok());
  ASSERT_TRUE(has_file(first));
  EXPECT_EQ(index_->segments().value().front().values, 1u) << "the good ones have moved";
  EXPECT_NE(index_->get(Table::kData, key(1), Tier::kDisk).value().value.find("damage"),
            std::string::npos);
  Batch repair = index_->batch();
  repair.put(Table::kData, key(1), value(1, kLarge));
  ASSERT_TRUE(index_->write(repair, true).ok());
  ASSERT_TRUE(collect(Urgency::kShortOfSpace).ok());
  EXPECT_FALSE(has_file(first));
  expect_odd_ones(256);
}

TEST_F(Garbage, a_value_that_is_removed_or_repaired_while_it_is_moved_is_left_alone) {
  put(64, kLarge);
  remove(0, 64, 2);
  bool first = true;
  const Index::AsWriter after_others = [&](const auto& work) -> Status {
    Batch batch = index_->batch();
    batch.remove(Table::kData, key(1));
    batch.put(Table::kData, key(3), "repaired");
    if (std::exchange(first, false)) TRY(index_->write(batch, true));
    return work();
  };
  ASSERT_TRUE(index_->remove_segment(index_->segments().value().front(), after_others).ok());
  EXPECT_EQ(index_->get(Table::kData, key(1), Tier::kDisk).value().value, "");
  EXPECT_EQ(index_->get(Table::kData, key(3), Tier::kDisk).value().value, "repaired");
  EXPECT_EQ(index_->get(Table::kData, key(5), Tier::kDisk).value().value, value(5, kLarge));
}

TEST_F(Garbage, readers_that_began_before_a_segment_went_still_get_its_values) {
  put(64, kLarge);
  remove(0, 64, 2);
  const SegmentUsage first = index_->segments().value().front();
  const Index::Value found = index_->find_value(key(1), Tier::kDisk).value().value();
  Cursor walk = index_->cursor(Table::kData, Index::Keep::kNoCache);
  ASSERT_TRUE(collect(Urgency::kShortOfSpace).ok());
  ASSERT_FALSE(has_file(first));
  ByteVector bytes(kLarge);
  ASSERT_TRUE(found.read(0, bytes, Tier::kDisk).value());
  EXPECT_EQ(as_text(Bytes(bytes)), value(1, kLarge));
  walk.seek("");
  EXPECT_EQ(walk.value(), value(1, kLarge));
}

TEST_F(Garbage, in_value_files_of_format_1_goes_too) {
  index_.reset();
  const std::vector<std::string> names = disk_.list("/index").value();
  for (const std::string& name : names) ASSERT_TRUE(disk_.remove_file("/index/" + name).ok());
  {
    tests::Format1Index old(disk_, "/index");
    for (size_t i = 0; i < 256; ++i) old.put(Table::kData, key(i), value(i, kLarge));
    old.write_out();
  }
  reopen();
  ASSERT_FALSE(index_->value_files().empty());
  remove(0, 256, 2);
  ASSERT_TRUE(collect(Urgency::kIdle).ok());
  EXPECT_TRUE(index_->value_files().empty());
  EXPECT_LT(used_when_closed(), 128 * kLarge + kMiB / 2);
  expect_odd_ones(256);
}

}  // namespace
}  // namespace strata::drive
