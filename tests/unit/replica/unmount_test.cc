// A disk is unmounted at the worst moment: while its drive opens, comes back or is scrubbed.
#include <gtest/gtest.h>

#include <future>

#include "common/base/log.h"
#include "objstore/replica/scrub/scrub.h"
#include "tests/disk/faulty_file_system.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/replica_fixture.h"

namespace strata::replica {
namespace {

// Two drives and one copy, so that no other drive makes up for what "/d1" loses.
class Unmount : public ::testing::Test {
 protected:
  static constexpr size_t kBlobs = 8;
  static constexpr size_t kStepsMax = 100'000;

  void SetUp() override {
    log::start(log::Level::kOff, log::Format::kHuman);
    fixture_.small_blob_bytes_max = 4 * kKiB;
    ASSERT_TRUE(fixture_.start().ok());
    for (size_t i = 0; i < kBlobs; ++i) {
      refs_.push_back(fixture_.put_blob(std::to_string(i), content(i)).value());
    }
    ASSERT_FALSE(disk_.list("/d1/blobs").value().empty());
  }
  void TearDown() override { log::start(log::Level::kWarning, log::Format::kHuman); }

  static std::string content(size_t i) { return tests::random_text(i, i % 4 == 0 ? 100 : 5000); }

  void unmount() {
    ASSERT_TRUE(disk_.rename("/d1", "/away").ok());
    ASSERT_TRUE(disk_.create_directory("/d1").ok());
  }
  // A server that finds the mount point empty locks it, as it would a new drive.
  void mount() {
    (void)disk_.remove_file("/d1/lock");
    ASSERT_EQ(disk_.list("/d1").value(), std::vector<std::string>());
    ASSERT_TRUE(disk_.rename("/away", "/d1").ok());
  }
  // Runs `work` and unmounts the disk before the call to it that has this number. False: `work`
  // made fewer calls, and the disk is unmounted afterwards.
  bool unmount_at_call(uint64_t number, const std::function<void()>& work) {
    const fault::FaultRule held{
        .effect = fault::Effect::kDelay, .skip = number, .times = 1, .delay = fault::kMaxDelay};
    EXPECT_TRUE(faulty_.set_plan({.rules = {held}}).ok());
    const auto done = std::async(std::launch::async, work);
    while (done.wait_for(std::chrono::milliseconds(1)) != std::future_status::ready) {
      if (faulty_.rule_hits().front() > 0) break;
    }
    const bool reached = faulty_.rule_hits().front() > 0;
    unmount();
    faulty_.clear_plan();
    done.wait();
    return reached;
  }
  // Every call at first, where the drive decides what it is; then more and more are passed over.
  static uint64_t next_call(uint64_t number) { return number + 1 + number / 6; }

  void expect_nothing_reads_as_absent() {
    for (size_t i = 0; i < kBlobs; ++i) {
      const auto row = fixture_.get(std::to_string(i));
      EXPECT_TRUE(!row.ok() || row->has_value()) << i;
    }
  }
  void expect_all_is_there() {
    EXPECT_FALSE(drive::is_index_damaged(disk_, "/d1"));
    for (size_t i = 0; i < kBlobs; ++i) {
      const auto read = fixture_.read_blob(std::to_string(i), refs_[i]);
      EXPECT_TRUE(read.ok() && *read == content(i)) << i;
    }
  }
  void look_for_drives() { ASSERT_TRUE(fixture_.store().return_watch().step().ok()); }
  Status return_drive() { return fixture_.store().return_drive({&faulty_, "/d1"}); }
  DriveStatus status() { return fixture_.store().status().drives[1]; }

  io::MemoryFileSystem other_disk_{{.capacity_bytes = 256 * kMiB}};
  io::MemoryFileSystem disk_{{.capacity_bytes = 256 * kMiB}};
  fault::FaultyFileSystem faulty_{disk_};
  tests::ReplicaFixture fixture_{{&other_disk_, &faulty_}, 1};
  std::vector<BlobRef> refs_;
};

TEST_F(Unmount, during_a_start_makes_no_new_drive_in_the_mount_point) {
  bool reached = true;
  for (uint64_t call = 0; reached && !HasFailure(); call = next_call(call)) {
    SCOPED_TRACE(call);
    ASSERT_LT(call, kStepsMax);
    fixture_.stop();
    Status started;
    reached = unmount_at_call(call, [&] { started = fixture_.start(); });
    if (started.ok()) expect_nothing_reads_as_absent();
    fixture_.stop();
    ASSERT_NO_FATAL_FAILURE(mount());
    ASSERT_TRUE(fixture_.start().ok());
    expect_all_is_there();
  }
}

TEST_F(Unmount, during_a_return_makes_no_new_drive_in_the_mount_point) {
  bool reached = true;
  for (uint64_t call = 0; reached && !HasFailure(); call = next_call(call)) {
    SCOPED_TRACE(call);
    ASSERT_LT(call, kStepsMax);
    unmount();
    look_for_drives();
    ASSERT_NO_FATAL_FAILURE(mount());
    reached = unmount_at_call(call, [&] { (void)return_drive(); });
    expect_nothing_reads_as_absent();
    look_for_drives();
    EXPECT_FALSE(status().in_service);
    ASSERT_NO_FATAL_FAILURE(mount());
    ASSERT_TRUE(return_drive().ok());
    expect_all_is_there();
    fixture_.stop();  // a server takes only so many returns
    ASSERT_TRUE(fixture_.start().ok());
  }
}

TEST_F(Unmount, during_a_scrub_is_not_reported_as_damage) {
  Scrub& scrub = fixture_.store().scrub();
  bool more = true;
  for (size_t before = 0; more && !HasFailure(); before += 1 + before / 2) {
    SCOPED_TRACE(before);
    scrub.begin();
    for (size_t i = 0; i < before && more; ++i) more = scrub.step().value().more;
    unmount();
    for (size_t i = 0; more && scrub.step().value().more; ++i) ASSERT_LT(i, kStepsMax);
    fixture_.store().settle();
    EXPECT_EQ(scrub.counts().bad, 0U);
    EXPECT_EQ(scrub.counts().lost, 0U);
    look_for_drives();
    ASSERT_NO_FATAL_FAILURE(mount());
    ASSERT_TRUE(return_drive().ok());
  }
  expect_all_is_there();
}

TEST_F(Unmount, is_noticed_though_another_folder_with_the_identity_is_at_the_path) {
  unmount();
  ASSERT_TRUE(disk_.link("/away/identity", "/d1/identity").ok());
  look_for_drives();
  EXPECT_NE(status().state.find("its folder is gone"), std::string::npos) << status().state;
}

TEST_F(Unmount, and_a_return_that_comes_too_early_create_nothing) {
  unmount();
  look_for_drives();
  EXPECT_EQ(return_drive().error().code, Code::kNotFound);
  ASSERT_TRUE(disk_.remove_directory("/d1").ok()) << "the mount point is not empty";
  EXPECT_EQ(return_drive().error().code, Code::kNotFound);
  EXPECT_FALSE(disk_.info("/d1").ok());
}

}  // namespace
}  // namespace strata::replica
