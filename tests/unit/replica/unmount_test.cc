// A drive's disk is unmounted, or its folder replaced, at the worst moment.
#include <gtest/gtest.h>

#include <array>

#include "common/base/log.h"
#include "objstore/store/inspector.h"
#include "objstore/store/local/scrub/scrub.h"
#include "tests/disk/faulty_file_system.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/before_call.h"
#include "tests/support/replica_fixture.h"

namespace strata::store::local {
namespace {

// Two drives and one copy, so that no other drive makes up for what "/d1" loses.
class Unmount : public ::testing::Test {
 protected:
  static constexpr size_t kBlobs = 8;
  static constexpr size_t kStepsMax = 100'000;

  void SetUp() override {
    log::start(log::Level::kOff, log::Format::kHuman);
    ASSERT_TRUE(fixture_.start().ok());
    for (size_t i = 0; i < kBlobs; ++i) {
      refs_.push_back(fixture_.put_blob(std::to_string(i), content(i)).value());
    }
    ASSERT_FALSE(disk_.list("/d1/blobs").value().empty());
  }
  void TearDown() override { log::start(log::Level::kWarning, log::Format::kHuman); }

  static std::string content(size_t i) { return tests::random_text(i, i % 2 == 0 ? 100 : 140'000); }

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
  bool unmount_at_call(uint64_t number, const std::function<void()>& work) {
    return tests::before_call(faulty_, number, work, [this] { unmount(); });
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
  void look_for_drives() { ASSERT_TRUE(fixture_.store().return_monitor().step().ok()); }
  Status return_drive() { return fixture_.store().return_drive({&faulty_, "/d1"}); }
  DriveStatus status() { return fixture_.store().status().drives.back(); }

  io::MemoryFileSystem other_disk_{{.capacity_bytes = 2 * kGiB}};
  io::MemoryFileSystem disk_{{.capacity_bytes = 2 * kGiB}};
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

TEST_F(Unmount, of_a_disk_that_no_longer_answers_is_noticed) {
  const drive::Identity identity = drive::read_identity(disk_, "/d1").value();
  fixture_.stop();
  drive::DriveFolder found = drive::lock_folder(faulty_, "/new").value();
  ASSERT_TRUE(drive::write_identity(disk_, "/new", identity).ok());
  drive::IndexCache cache(kMiB);
  const auto dead = drive::Drive::open({.files = disk_,
                                        .path = "/new",
                                        .cache = cache,
                                        .lock = std::move(found.lock),
                                        .identity = identity})
                        .value();
  dead->index().wait_for_merges();  // else one could meet the fault first
  const fault::FaultRule no_answer{.operation = fault::Operation::kInfo};
  ASSERT_TRUE(faulty_.set_plan({.rules = {no_answer}}).ok());
  dead->health().check_folder();
  EXPECT_TRUE(dead->in_service());
  ASSERT_TRUE(disk_.rename("/new", "/away").ok());
  ASSERT_TRUE(disk_.create_directory("/new").ok());
  dead->health().check_folder();
  EXPECT_TRUE(dead->health().waits());
}

TEST_F(Unmount, while_the_returned_folder_is_tried_leaves_no_file) {
  bool reached = true;
  for (uint64_t call = 0; reached && !HasFailure(); ++call) {
    SCOPED_TRACE(call);
    ASSERT_LT(call, kStepsMax);
    unmount();
    look_for_drives();
    ASSERT_NO_FATAL_FAILURE(mount());
    reached = unmount_at_call(call, [&] { look_for_drives(); });
    ASSERT_NO_FATAL_FAILURE(mount());
    EXPECT_FALSE(disk_.info("/d1/identity.trial").ok()) << "it was removed from the wrong folder";
  }
}

TEST_F(Unmount, and_a_mount_at_another_path_let_the_drive_return_there) {
  unmount();
  look_for_drives();
  const Status returned = fixture_.store().return_drive({&faulty_, "/away"});
  ASSERT_TRUE(returned.ok()) << returned.error().to_string();
  expect_all_is_there();
}

TEST_F(Unmount, makes_an_inspection_fail_and_not_miss_keys) {
  Inspector& inspector = fixture_.store().inspector();
  EXPECT_EQ(inspector.keys("", "", 2 * kBlobs).value().size(), kBlobs);
  unmount();
  look_for_drives();
  const auto keys = inspector.keys("", "", 2 * kBlobs);
  ASSERT_FALSE(keys.ok());
  EXPECT_EQ(keys.error().code, Code::kIo);
  for (size_t i = 0; i < kBlobs; ++i) {
    const std::string key = std::to_string(i);
    EXPECT_EQ(inspector.row("p/" + key, key).ok(), fixture_.get(key).ok()) << key;
  }
}

TEST_F(Unmount, that_fails_an_add_leaves_the_new_folder_unlocked) {
  unmount();
  ASSERT_TRUE(other_disk_.rename("/d0", "/away").ok());
  io::MemoryFileSystem new_disk({.capacity_bytes = 2 * kGiB});
  EXPECT_FALSE(fixture_.store().add_drive({&new_disk, "/new"}).ok());
  EXPECT_TRUE(new_disk.info("/new/identity").ok()) << "it failed too early for this test";
  EXPECT_TRUE(new_disk.lock("/new/lock").ok());
  fixture_.stop();
}

// What happens to the drive after its folder was copied.
enum class Later { kWrites, kWritesAndAReturn, kADrainOfTheOther };

class OlderCopy : public Unmount, public ::testing::WithParamInterface<Later> {
 protected:
  void copy_folder(const std::string& from, const std::string& to) {
    ASSERT_TRUE(disk_.create_directory(to).ok());
    const std::vector<std::string> names = disk_.list(from).value();
    for (const std::string& name : names) {
      const std::string source = io::join_path(from, name);
      const std::string target = io::join_path(to, name);
      if (disk_.info(source).value().is_directory) {
        copy_folder(source, target);
        continue;
      }
      const ByteVector bytes = io::read_file(disk_, source, 64 * kMiB).value();
      ASSERT_TRUE(io::write_file_atomic(disk_, target, bytes).ok());
    }
  }
  void swap_in(const std::string& folder, const std::string& aside) {
    ASSERT_TRUE(disk_.rename("/d1", aside).ok());
    ASSERT_TRUE(disk_.rename(folder, "/d1").ok());
  }
};

std::string name_of_later(const ::testing::TestParamInfo<Later>& later) {
  constexpr std::array kLaterNames = {"writes", "return", "drain"};
  return kLaterNames.at(later.index);
}

INSTANTIATE_TEST_SUITE_P(After, OlderCopy,
                         ::testing::Values(Later::kWrites, Later::kWritesAndAReturn,
                                           Later::kADrainOfTheOther),
                         name_of_later);

TEST_P(OlderCopy, of_the_only_drive_of_some_rows_rejoins_only_on_command) {
  // A drive that is out of service and closed changes no file while it is copied.
  unmount();
  look_for_drives();
  ASSERT_FALSE(return_drive().ok());
  copy_folder("/away", "/copy");
  ASSERT_NO_FATAL_FAILURE(mount());
  ASSERT_TRUE(return_drive().ok());
  if (GetParam() == Later::kADrainOfTheOther) {
    ASSERT_TRUE(fixture_.store().drain_drive("/d0").ok());
    ASSERT_TRUE(fixture_.resync().ok());
  } else {
    for (size_t i = 0; i < kBlobs; ++i)
      ASSERT_TRUE(fixture_.put("new" + std::to_string(i), "v").ok());
  }
  if (GetParam() == Later::kWritesAndAReturn) {
    unmount();
    look_for_drives();
    ASSERT_NO_FATAL_FAILURE(mount());
    ASSERT_TRUE(return_drive().ok());
  }
  const size_t rows = fixture_.scan().value().size();

  swap_in("/copy", "/newest");
  look_for_drives();
  for (int look = 0; look < 3; ++look) {
    look_for_drives();
    const std::string note = fixture_.store().return_monitor().progress().note;
    EXPECT_NE(note.find("older copy"), std::string::npos) << note;
    EXPECT_FALSE(status().in_service);
  }

  swap_in("/newest", "/copy");
  look_for_drives();
  look_for_drives();
  ASSERT_TRUE(status().in_service);
  EXPECT_EQ(fixture_.scan().value().size(), rows);
  expect_all_is_there();

  swap_in("/copy", "/newest");
  look_for_drives();
  log::start(log::Level::kWarning, log::Format::kHuman);
  ::testing::internal::CaptureStderr();
  EXPECT_TRUE(return_drive().ok());
  const std::string logged = ::testing::internal::GetCapturedStderr();
  EXPECT_NE(logged.find("later changes are lost"), std::string::npos) << logged;
  EXPECT_TRUE(status().in_service);
}

}  // namespace
}  // namespace strata::store::local
