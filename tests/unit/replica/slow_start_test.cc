// However long a start takes, the drives that are open already do nothing by themselves.
#include <gtest/gtest.h>

#include "objstore/store/local/membership.h"
#include "tests/disk/faulty_file_system.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/replica_fixture.h"

namespace strata::store::local {
namespace {

TEST(SlowStart, no_drive_is_cleaned_before_it_has_ended) {
  io::MemoryFileSystem first({.capacity_bytes = 256 * kMiB});  // segments of 1 MiB
  io::MemoryFileSystem second;
  fault::FaultyFileSystem slow(second);
  tests::ReplicaFixture fixture({&first, &slow}, 2);
  ASSERT_TRUE(fixture.start().ok());
  fixture.stop();
  {
    drive::IndexCache cache(kMiB);
    const auto index = drive::Index::open(first, "/d0/index", cache, [](const Error&) {}).value();
    for (int i = 0; i < 8; ++i) {
      drive::Batch garbage = index->batch();
      garbage.put(drive::Table::kRows, "row", std::string(kMiB / 2, 'g'));
      garbage.remove(drive::Table::kRows, "row");
      ASSERT_TRUE(index->write(garbage, true).ok());
    }
  }
  // Three times as long as a cleaner waits before its first look.
  const fault::FaultRule delay{.operation = fault::Operation::kOpen,
                               .path_contains = "/d1/index",
                               .effect = fault::Effect::kDelay,
                               .times = 1,
                               .delay = std::chrono::milliseconds(1'500)};
  ASSERT_TRUE(slow.set_plan({.rules = {delay}}).ok());
  drive::IndexCache cache(kMiB);
  SeededRandom random(1);
  const Members members = open_members(fixture.options(), cache, random).value();
  ASSERT_TRUE(members.all[0].in_service());
  EXPECT_TRUE(first.info("/d0/index/" + drive::segment_name(1)).ok());
}

}  // namespace
}  // namespace strata::store::local
