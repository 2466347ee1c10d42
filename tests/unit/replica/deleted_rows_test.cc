// What scans cost where many rows were deleted, counted in the rows that they walk over.
#include <gtest/gtest.h>

#include <chrono>
#include <thread>

#include "tests/disk/memory_file_system.h"
#include "tests/support/index_access.h"
#include "tests/support/replica_fixture.h"

namespace strata::store::local {
namespace {

constexpr size_t kDeleted = 2'000;
constexpr std::chrono::seconds kMergeWaitMax{60};

std::string numbered_key(std::string_view head, size_t number) {
  return std::string(head) + std::to_string(100'000 + number);
}

class DeletedRows : public ::testing::Test {
 protected:
  DeletedRows() { EXPECT_TRUE(fixture_.start().ok()); }

  // Rows that are put and deleted again, all under one placement.
  void come_and_go(std::string_view head) {
    Mutation puts;
    Mutation deletes;
    puts.placement = deletes.placement = "p";
    for (size_t i = 0; i < kDeleted; ++i) {
      puts.puts.push_back({numbered_key(head, i), "value"});
      deletes.deletes.push_back(numbered_key(head, i));
    }
    ASSERT_TRUE(fixture_.run(fixture_.store().commit(std::move(puts))).ok());
    ASSERT_TRUE(fixture_.run(fixture_.store().commit(std::move(deletes))).ok());
  }
  // Deleted rows that the scan walks over.
  uint64_t passed_by(const ScanRequest& request, size_t rows_expected) {
    const uint64_t before = fixture_.store().deleted_passed();
    EXPECT_EQ(fixture_.scan(request).value().size(), rows_expected);
    return fixture_.store().deleted_passed() - before;
  }

  io::MemoryFileSystem disk_;
  tests::ReplicaFixture fixture_{{&disk_}, 1};
};

TEST_F(DeletedRows, behind_what_is_asked_for_are_not_looked_at) {
  ASSERT_TRUE(fixture_.put("a", "1").ok());
  come_and_go("b");
  ASSERT_TRUE(fixture_.put("c", "1").ok());
  EXPECT_EQ(passed_by({.from = "a", .to = "", .rows_max = 1}, 1), 0u);
  EXPECT_EQ(passed_by({.from = "a", .to = "b"}, 1), 0u);
  EXPECT_EQ(passed_by({.from = "a", .to = ""}, 2), kDeleted);
}

// The front of a queue, an emptied bucket, uploads that have ended.
TEST_F(DeletedRows, that_are_walked_over_again_and_again_are_merged_away) {
  ASSERT_TRUE(fixture_.put("b", "1").ok());
  const ScanRequest request{.from = "a", .to = "", .rows_max = 1};
  for (int round = 0; round < 2; ++round) {
    come_and_go("a");
    for (uint64_t passed = 0; passed < drive::kDeletedPassedMax; passed += kDeleted) {
      (void)passed_by(request, 1);
    }
    const Deadline deadline = Deadline::after(kMergeWaitMax);
    while (passed_by(request, 1) > 0) {
      ASSERT_FALSE(deadline.passed(std::chrono::steady_clock::now()));
      std::this_thread::yield();
    }
  }
  EXPECT_EQ(passed_by({.from = "", .to = ""}, 1), 0u);
}

// The log is trimmed at its front, and what was noted as gone is forgotten, for as long as a drive
// lives: each a range at a time, which is stepped over in one.
TEST(DeletedRanges, are_not_walked_through) {
  io::MemoryFileSystem disk;
  ASSERT_TRUE(io::create_directories(disk, "/d/index").ok());
  tests::with_index(disk, "/d", [](drive::Index& index) {
    constexpr uint64_t kRanges = 20;
    constexpr uint64_t kEntries = 500;
    for (uint64_t range = 0; range < kRanges; ++range) {
      drive::Batch batch = index.batch();
      for (uint64_t i = 0; i < kEntries; ++i) {
        batch.put(drive::Table::kLog, numbered_key("", range * kEntries + i), "entry");
      }
      ASSERT_TRUE(index.write(batch, false).ok());
      batch.clear();
      batch.remove_range(drive::Table::kLog, "", numbered_key("", (range + 1) * kEntries - 1));
      ASSERT_TRUE(index.write(batch, false).ok());
    }
    drive::Cursor cursor = index.cursor(drive::Table::kLog);
    cursor.seek("");
    ASSERT_TRUE(cursor.valid());
    EXPECT_EQ(cursor.key(), numbered_key("", kRanges * kEntries - 1));
    cursor.seek_last();
    EXPECT_EQ(cursor.key(), numbered_key("", kRanges * kEntries - 1));
    EXPECT_LE(cursor.deleted_passed(), kRanges);
  });
}

}  // namespace
}  // namespace strata::store::local
