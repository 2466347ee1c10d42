// What must not keep a store from starting, and what starts that failed must not leave behind.
#include <gtest/gtest.h>

#include "tests/disk/faulty_file_system.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/replica_fixture.h"

namespace strata::store::local {
namespace {

TEST(FailedStart, does_not_put_a_stale_drive_ahead_of_those_that_served_without_it) {
  for (uint64_t skip = 0; skip < 20; ++skip) {
    SCOPED_TRACE(skip);
    io::MemoryFileSystem first;
    io::MemoryFileSystem second;
    io::MemoryFileSystem third;
    fault::FaultyFileSystem failing(second);
    tests::ReplicaFixture fixture({&first, &second, &third}, 3);
    ASSERT_TRUE(fixture.start().ok());
    fixture.stop();

    // The second drive fails: in one start at its first write, in the next at each write in turn.
    fixture.disks() = {&first, &failing, nullptr};
    const auto starts_with_writes = [&](uint64_t good) {
      const fault::FaultRule rule{
          .operation = fault::Operation::kWrite, .path_contains = ".seg", .skip = good};
      EXPECT_TRUE(failing.set_plan({.rules = {rule}}).ok());
      return fixture.start().ok();
    };
    ASSERT_FALSE(starts_with_writes(0));
    if (starts_with_writes(skip)) return;

    fixture.disks() = {nullptr, &second, &third};
    ASSERT_TRUE(fixture.start().ok());
    ASSERT_TRUE(fixture.put("acknowledged", "value").ok());
    fixture.stop();

    fixture.disks() = {&first, &second, &third};
    ASSERT_TRUE(fixture.start().ok());
    const auto row = fixture.get("acknowledged");
    ASSERT_TRUE(row.ok());
    EXPECT_TRUE(row->has_value());
  }
  FAIL() << "no start succeeded";
}

// Such as the file that a file manager leaves in each folder that it shows.
TEST(FailedStart, is_not_caused_by_a_foreign_file_among_the_blob_folders) {
  io::MemoryFileSystem disk;
  tests::ReplicaFixture fixture({&disk}, 1);
  ASSERT_TRUE(fixture.start().ok());
  const std::string content = tests::random_text(1, 200'000);
  const auto blob = fixture.put_blob("key", content);
  ASSERT_TRUE(blob.ok());
  fixture.stop();
  ASSERT_TRUE(io::write_file_atomic(disk, "/d0/blobs/.DS_Store", {}).ok());

  const Status started = fixture.start();
  ASSERT_TRUE(started.ok()) << started.error().to_string();
  EXPECT_EQ(fixture.read_blob("key", *blob).value(), content);
  EXPECT_TRUE(disk.info("/d0/blobs/.DS_Store").ok());
}

}  // namespace
}  // namespace strata::store::local
