// A commit at the store's limit must be as durable as any other.
#include <gtest/gtest.h>

#include "tests/disk/memory_file_system.h"
#include "tests/support/replica_fixture.h"

namespace strata::store::local {
namespace {

TEST(LargestCommit, is_read_back_from_the_log_after_a_power_cut) {
  io::MemoryFileSystem disk;
  tests::ReplicaFixture fixture({&disk}, 1);
  ASSERT_TRUE(fixture.start().ok());
  ASSERT_TRUE(fixture.put("1", "deleted").ok());
  Mutation mutation;
  mutation.placement = "p/1";
  mutation.puts.push_back({"kept", "value"});
  for (size_t i = 1; i < kMutationRowsMax; ++i) mutation.deletes.push_back(std::to_string(i));
  ASSERT_TRUE(fixture.run(fixture.store().commit(std::move(mutation))).ok());

  SeededRandom random(1);
  const auto survivor = disk.crash_copy(random, {.survival = io::Survival::kNothing});
  tests::ReplicaFixture restarted({survivor.get()}, 1);
  const Status started = restarted.start();
  ASSERT_TRUE(started.ok()) << started.error().to_string();
  const std::vector<Row> rows = restarted.scan().value();
  ASSERT_EQ(rows.size(), 1U);
  EXPECT_EQ(rows[0].key, "kept");
}

}  // namespace
}  // namespace strata::store::local
