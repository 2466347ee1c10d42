// A volume stays, under its name, as long as somebody has a claim on it.
#include "blockdev/export/registry/volume_service.h"

#include "blockdev/export/registry/instances.h"
#include "blockdev/export/registry/vhost_exports.h"
#include "tests/support/manual_clock.h"
#include "tests/support/snapshot_fixture.h"
#include "tests/unit/exports/ublk_fixture.h"

namespace strata::exports {
namespace {

class ClaimedVolumes : public ServedByUblk {
 protected:
  // The ublk devices stand on a disk of their own, so that the catalogue knows of no client.
  ClaimedVolumes() {
    id_ = catalog().create("db", kMiB).value().id;
    CHECK(catalog().create("free", kMiB).ok());
  }
  volume::Catalog& catalog() { return stock_.catalog(); }

  void expect_refused(std::string_view advice) {
    const Status removed = volumes_.remove("db");
    ASSERT_FALSE(removed.ok());
    EXPECT_EQ(removed.error().code, Code::kConflict);
    EXPECT_NE(removed.error().message.find(advice), std::string::npos) << removed.error().message;
    const auto renamed = volumes_.rename("db", "other");
    ASSERT_FALSE(renamed.ok());
    EXPECT_EQ(renamed.error().message, removed.error().message);
    EXPECT_EQ(volumes_.resize("db", 2 * kMiB).value().size_bytes, 2 * kMiB);
    EXPECT_TRUE(volumes_.remove("free").ok());
  }
  void expect_free() {
    EXPECT_EQ(volumes_.rename("db", "other").value().id, id_);
    EXPECT_TRUE(volumes_.remove("other").ok());
  }

  testing::SnapshotFixture stock_;
  io::ManualClock clock_;
  metrics::Registry of_machines_;
  std::unique_ptr<Instances> instances_ = Instances::open(files_, "/data", clock_, random_).value();
  std::unique_ptr<VhostExports> machines_ =
      VhostExports::open({files_, catalog(), catalog(), of_machines_, random_}, "/data").value();
  VolumeService volumes_{catalog(), {instances_.get(), devices_.get(), machines_.get()}};
  std::string id_;
};

TEST_F(ClaimedVolumes, by_an_instance) {
  const Instance instance = instances_->add("000000000001", "web", std::nullopt).value();
  ASSERT_TRUE(instances_->reserve({id_, instance.id, "/dev/sdf", 1}).ok());
  expect_refused(instance.id);
  ASSERT_TRUE(instances_->release(id_).ok());
  expect_free();
}

TEST_F(ClaimedVolumes, by_a_ublk_device) {
  ASSERT_TRUE(devices_->add({.volume = "db", .token = kToken}).ok());
  expect_refused("strata volume detach db");
  ASSERT_TRUE(devices_->remove("db", false).ok());
  expect_free();
}

TEST_F(ClaimedVolumes, by_a_virtual_machine) {
  const auto made = machines_->add({.volume = "db", .socket = stock_.path("db.sock")});
  ASSERT_TRUE(made.ok()) << made.error().message;
  expect_refused("strata volume unexport db");
  ASSERT_TRUE(machines_->remove("db", "", false).ok());
  expect_free();
}

TEST_F(ClaimedVolumes, that_are_not_there_are_not_found) {
  EXPECT_EQ(volumes_.remove("none").error().code, Code::kNotFound);
  EXPECT_EQ(volumes_.rename("none", "other").error().code, Code::kNotFound);
  EXPECT_EQ(volumes_.resize("none", kMiB).error().code, Code::kNotFound);
}

}  // namespace
}  // namespace strata::exports
