// The server's ublk devices: made, remembered, taken up and ended.
#include "tests/unit/exports/ublk_fixture.h"

namespace strata::exports {
namespace {

TEST_F(ServedByUblk, a_device_is_on_the_list_before_it_appears_and_until_it_is_gone) {
  const auto made = devices_->add({.volume = "db", .token = kToken, .queues = 2});
  ASSERT_TRUE(made.ok()) << made.error().message;
  EXPECT_EQ(made->queues, 2U);
  EXPECT_TRUE(made->recoverable);
  ASSERT_EQ(list().size(), 1U);
  EXPECT_EQ(list()[0]["token"], kToken);
  EXPECT_EQ(devices_->path_of("db"), "/dev/ublkb0");
  EXPECT_EQ(devices_->add({.volume = "db"}).error().code, Code::kConflict);
  EXPECT_TRUE(devices_->remove("db", false).ok());
  EXPECT_EQ(list().size(), 0U);
  EXPECT_EQ(devices_->remove("db", false).error().code, Code::kNotFound);
  EXPECT_EQ(kernel_.devices(), 0U);
}

TEST_F(ServedByUblk, the_next_server_takes_the_devices_up) {
  ASSERT_TRUE(devices_->add({.volume = "db", .token = kToken}).ok());
  stop();
  EXPECT_EQ(exports_.leases(), 0);
  start();
  ASSERT_EQ(devices_->list().size(), 1U);
  EXPECT_EQ(devices_->list()[0].problem, "");
  EXPECT_EQ(kernel_.run(0, ublk::IoOp::kRead, 0, 8), 4096);
  EXPECT_TRUE(devices_->remove("db", false).ok());
}

TEST_F(ServedByUblk, a_device_that_is_gone_is_forgotten) {
  ASSERT_TRUE(devices_->add({.volume = "db", .token = kToken}).ok());
  stop();
  ASSERT_TRUE(kernel_.stop(0, true).ok() && kernel_.remove(0).ok());  // the host starts again
  start();
  EXPECT_TRUE(devices_->list().empty());
  EXPECT_EQ(list().size(), 0U);
}

TEST_F(ServedByUblk, a_device_whose_volume_is_lost_waits_until_it_is_ended) {
  ASSERT_TRUE(devices_->add({.volume = "db", .token = kToken}).ok());
  stop();
  testing::BlockExports none;
  start(none);
  ASSERT_EQ(devices_->list().size(), 1U);
  EXPECT_NE(devices_->list()[0].problem, "");
  EXPECT_EQ(kernel_.devices(), 1U) << "what waits may be the last copy";
  EXPECT_EQ(devices_->path_of("db"), "/dev/ublkb0");
  EXPECT_TRUE(devices_->remove("db", false).ok());
  EXPECT_EQ(kernel_.devices(), 0U);
  stop();
}

TEST_F(ServedByUblk, a_device_that_cannot_be_recovered_ends_with_its_server) {
  kernel_.privileged = false;
  const auto made = devices_->add({.volume = "db", .token = kToken});
  ASSERT_TRUE(made.ok());
  EXPECT_FALSE(made->recoverable);
  stop();
  EXPECT_EQ(kernel_.devices(), 0U);
  EXPECT_EQ(list().size(), 0U);
}

TEST_F(ServedByUblk, without_ublk_nothing_is_made_and_what_was_made_is_kept_in_mind) {
  ASSERT_TRUE(devices_->add({.volume = "db", .token = kToken}).ok());
  stop();
  kernel_has_ublk_ = false;
  start();
  EXPECT_EQ(devices_->list().size(), 1U);
  EXPECT_EQ(devices_->add({.volume = "other"}).error().code, Code::kUnsupported);
  EXPECT_EQ(list().size(), 1U);
}

TEST_F(ServedByUblk, a_list_that_is_damaged_or_newer_is_not_touched) {
  stop();
  for (const std::string text :
       {"{", R"({"version": 2, "devices": []})", R"({"version": 1})",
        R"({"version": 1, "devices": [{"volume": "db", "token": "", "read_only": false,
            "number": 0, "identity": "0000000000000000"}]})",
        R"({"version": 1, "devices": [{"volume": "../db", "token": "", "read_only": false,
            "number": 0, "identity": "0000000000000001"}]})"}) {
    ASSERT_TRUE(io::write_file_atomic(files_, "/data/ublk.json", as_bytes(text)).ok());
    const auto loaded = load_ublk_list(files_, "/data/ublk.json");
    ASSERT_FALSE(loaded.ok()) << text;
    EXPECT_EQ(loaded.error().code, Code::kCorrupt);
    EXPECT_NE(loaded.error().message.find("/data/ublk.json"), std::string::npos);
  }
}

}  // namespace
}  // namespace strata::exports
