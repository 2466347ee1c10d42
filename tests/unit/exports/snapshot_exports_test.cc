#include "blockdev/export/registry/snapshot_exports.h"

#include <gtest/gtest.h>

#include "tests/support/snapshot_fixture.h"

namespace strata::exports {
namespace {

class Exports : public ::testing::Test, protected testing::SnapshotFixture {};

TEST_F(Exports, another_host_is_a_client_of_its_own_behind_snapshots_too) {
  ASSERT_TRUE(catalog().create("db", kMiB).ok());
  SnapshotExports exports(catalog(), service());
  const auto here = exports.lease_for("db", device::kThisMachine);
  ASSERT_TRUE(here.ok());
  EXPECT_FALSE((*here)->device().capabilities().read_only);
  const auto there = exports.lease_for("db", "192.0.2.7");
  ASSERT_TRUE(there.ok());
  EXPECT_TRUE((*there)->device().capabilities().read_only);
}

TEST_F(Exports, a_snapshot_is_read_only_for_everybody) {
  ASSERT_TRUE(catalog().create("db", kMiB).ok());
  ASSERT_TRUE(snapshot("db", "s1").ok());
  SnapshotExports exports(catalog(), service());
  for (const std::string_view client : {device::kThisMachine, std::string_view("192.0.2.7")}) {
    const auto lease = exports.lease_for("snap:s1", client);
    ASSERT_TRUE(lease.ok()) << lease.error().message;
    EXPECT_TRUE((*lease)->device().capabilities().read_only);
  }
  EXPECT_FALSE(exports.lease("snap:none").ok());
}

TEST_F(Exports, a_snapshot_called_exclusive_keeps_its_name_beside_a_volume_called_snap) {
  ASSERT_TRUE(catalog().create("snap", kMiB).ok());
  ASSERT_TRUE(catalog().create("db", 2 * kMiB).ok());
  ASSERT_TRUE(snapshot("db", "exclusive").ok());
  SnapshotExports exports(catalog(), service());
  EXPECT_EQ(exports.lease("snap:exclusive").value()->device().geometry().size_bytes, 2 * kMiB);
  EXPECT_EQ(exports.lease("snap:exclusive-1").value()->device().geometry().size_bytes, kMiB);
}

TEST_F(Exports, a_volume_called_snap_is_had_by_every_form_of_its_name) {
  ASSERT_TRUE(catalog().create("snap", kMiB).ok());
  ASSERT_TRUE(catalog().create("db", 2 * kMiB).ok());
  ASSERT_TRUE(snapshot("db", "ro").ok());
  ASSERT_TRUE(snapshot("db", "s1").ok());
  SnapshotExports exports(catalog(), service());
  const auto size_of = [&](const std::string& name) -> uint64_t {
    const auto lease = exports.lease(name);
    return lease.ok() ? (*lease)->device().geometry().size_bytes : 0;
  };
  EXPECT_EQ(size_of("snap"), kMiB);
  EXPECT_EQ(size_of("snap:ro"), kMiB);
  EXPECT_EQ(size_of("snap:attach-00112233445566778899aabbccddeeff:ro"), kMiB);
  EXPECT_EQ(size_of("snap:s1"), 2 * kMiB);
  // Every name that is listed leads to what it is said to be.
  std::vector<std::string> names;
  for (const device::ExportInfo& one : exports.exports()) {
    names.push_back(one.name);
    EXPECT_EQ(size_of(one.name), one.name == "snap" ? kMiB : 2 * kMiB) << one.name;
  }
  EXPECT_EQ(names, (std::vector<std::string>{"db", "snap", "snap::ro", "snap:s1"}));
  // Without that volume a snapshot may be called anything.
  ASSERT_TRUE(catalog().remove("snap").ok());
  EXPECT_EQ(size_of("snap:ro"), 2 * kMiB);
}

}  // namespace
}  // namespace strata::exports
