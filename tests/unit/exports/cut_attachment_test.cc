// The state of a volume whose attachment stays connected after a power cut, as one by ublk does.
#include "blockdev/volume/export_name.h"
#include "tests/support/snapshot_fixture.h"

namespace strata::exports {
namespace {

TEST(CutAttachment, impairs_its_volume_until_it_is_gone) {
  testing::SnapshotFixture fixture;
  volume::Catalog& catalog = fixture.catalog();
  ASSERT_TRUE(
      catalog.create("db", kMiB, {.provision = {.layers = {layers::CacheSettings{}}}}).ok());
  const std::string name =
      volume::attachment_export("db", std::string(volume::kTokenBytes, 'a'), false);
  for (int attached = 0; attached < 2; ++attached) {
    const auto lease = catalog.lease(name).value();
    const testing::BlockIo device(lease->device());
    EXPECT_TRUE(catalog.show("db")->health.ok());
    const volume::PowerCutLease hold = catalog.hold_for_power_cut("db").value();
    const auto power = std::make_shared<layers::PowerSwitch>();
    ASSERT_TRUE(hold.cache->arm(power).ok());
    power->trip();
    ASSERT_TRUE(
        hold.cache->cut({}, hold.lease->device(), Deadline::after(std::chrono::minutes(1))).ok());
    EXPECT_EQ(catalog.show("db")->health.state_name(), "impaired");
  }
}

}  // namespace
}  // namespace strata::exports
