// A snapshot's lease and its deletion exclude each other, also while one of them is under way.
#include <gtest/gtest.h>

#include "tests/support/snapshot_fixture.h"

namespace strata::snapshot {
namespace {

class SnapshotLease : public ::testing::Test, protected testing::SnapshotFixture {
 protected:
  SnapshotLease() {
    EXPECT_TRUE(catalog().create("db", kMiB).ok());
    EXPECT_TRUE(snapshot("db", "s1").ok());
  }
};

TEST_F(SnapshotLease, is_refused_while_the_snapshot_is_being_deleted) {
  place().set_refuse([this](repository::MemoryPlace::Call call, const std::string& key) -> Status {
    if (call != repository::MemoryPlace::Call::kRemove || key != "snapshots/s1") return {};
    EXPECT_FALSE(service().lease("s1").ok());
    return Error(Code::kIo, "refused");
  });
  EXPECT_EQ(service().remove("s1", "own").error().code, Code::kIo);
  place().set_refuse(nullptr);
  EXPECT_TRUE(service().lease("s1").ok());
}

TEST_F(SnapshotLease, prevents_a_delete_while_it_is_being_opened) {
  place().set_refuse([this](repository::MemoryPlace::Call call, const std::string& key) -> Status {
    if (call != repository::MemoryPlace::Call::kGet || key != "snapshots/s1") return {};
    place().set_refuse(nullptr);
    EXPECT_FALSE(service().remove("s1", "own").ok());
    return Error(Code::kIo, "refused");
  });
  EXPECT_EQ(service().lease("s1").error().code, Code::kIo);
  EXPECT_TRUE(service().remove("s1", "own").ok());
}

}  // namespace
}  // namespace strata::snapshot
