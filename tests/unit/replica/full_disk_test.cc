// Three drives on one filesystem that others fill and free.
#include <gtest/gtest.h>

#include <thread>

#include "tests/disk/memory_file_system.h"
#include "tests/support/manual_clock.h"
#include "tests/support/replica_fixture.h"
#include "tests/unit/replica/reserve_wait.h"

namespace strata::store::local {
namespace {

using tests::random_text;
using tests::ReplicaFixture;

constexpr size_t kDrivesOnDisk = 3;
constexpr uint64_t kCapacity = 128 * kMiB;

class FullDisk : public ::testing::Test {
 protected:
  void SetUp() override {
    fixture_.ledger = std::make_shared<io::SpaceLedger>(&clock_);
    ASSERT_TRUE(fixture_.start().ok());
    ASSERT_TRUE(tests::gets_reserves(fixture_));
  }

  // Another program writes until there is nothing left.
  void fill() {
    auto file = disk_.open("/others", {.write = true, .create = true}).value();
    const uint64_t free = disk_.space("/").value().available_bytes;
    ASSERT_TRUE(file->allocate(file->size().value(), free).ok());
    clock_.advance(io::kSpaceAge * 2);
  }
  void free_again() {
    ASSERT_TRUE(disk_.remove_file("/others").ok());
    clock_.advance(io::kSpaceAge * 2);
  }
  void expect_all_in_service() {
    for (const DriveStatus& drive : fixture_.store().status().drives) {
      EXPECT_TRUE(drive.in_service) << drive.state;
    }
  }

  io::ManualClock clock_;
  io::MemoryFileSystem disk_{{.capacity_bytes = kCapacity}};
  ReplicaFixture fixture_{std::vector<io::FileSystem*>(kDrivesOnDisk, &disk_), kDrivesOnDisk};
};

TEST_F(FullDisk, refuses_new_data_and_does_all_else_until_there_is_room) {
  const std::string large = random_text(1, 2 * kMiB);
  const std::string small = random_text(2, 20'000);
  const BlobRef kept = fixture_.put_blob("kept", large).value();
  const BlobRef dropped = fixture_.put_blob("dropped", large).value();
  const BlobRef little = fixture_.put_blob("little", small).value();
  fill();
  EXPECT_TRUE(fixture_.store().status().drives[0].full);
  EXPECT_EQ(fixture_.put_blob("new", large).error().code, Code::kNoSpace);
  EXPECT_EQ(fixture_.put_blob("new", small).error().code, Code::kNoSpace);
  EXPECT_EQ(fixture_.read_blob("kept", kept).value(), large);
  for (int i = 0; i < 200; ++i) {
    ASSERT_TRUE(fixture_.put("tags", std::to_string(i)).ok());
    ASSERT_TRUE(fixture_.remove("tags").ok());
  }
  ASSERT_TRUE(fixture_.drop_blob("dropped", dropped).ok());
  expect_all_in_service();
  // What was freed may not be enough for new data: others have it all again.
  fixture_.store().settle();
  fill();
  ASSERT_TRUE(fixture_.drop_blob("little", little).ok());
  fixture_.stop();
  ASSERT_TRUE(fixture_.start().ok());
  EXPECT_EQ(fixture_.read_blob("kept", kept).value(), large);
  EXPECT_FALSE(fixture_.get("dropped").value().has_value());
  expect_all_in_service();
  free_again();
  EXPECT_FALSE(fixture_.store().status().drives[0].full);
  EXPECT_TRUE(fixture_.put_blob("new", large).ok());
}

TEST_F(FullDisk, gets_the_space_of_deleted_small_blobs_back_by_itself) {
  // The fixture's drives hold less for their indexes than any real one: too little to rewrite in.
  fixture_.stop();
  fixture_.reserve_file_bytes = drive::kReserveFileBytesMin;
  ASSERT_TRUE(fixture_.start().ok());
  constexpr size_t kBlobs = 60;
  const std::string content = random_text(9, 100 * kKiB);
  std::vector<BlobRef> refs(kBlobs);
  for (size_t i = 0; i < kBlobs; ++i)
    refs[i] = fixture_.put_blob(std::to_string(i), content).value();
  fill();
  for (size_t i = 0; i < kBlobs; ++i) {
    if (i % 4 == 0) continue;
    ASSERT_TRUE(fixture_.drop_blob(std::to_string(i), refs[i]).ok());
  }
  const uint64_t deleted = kDrivesOnDisk * content.size() * kBlobs * 3 / 4;
  const Deadline end = Deadline::after(std::chrono::seconds(60));
  while (disk_.space("/").value().available_bytes < deleted * 9 / 10) {
    ASSERT_FALSE(end.passed(std::chrono::steady_clock::now()));
    clock_.advance(io::kSpaceAge * 2);
    std::this_thread::yield();
  }
  for (size_t i = 0; i < kBlobs; i += 4) {
    EXPECT_EQ(fixture_.read_blob(std::to_string(i), refs[i]).value(), content);
  }
  expect_all_in_service();
}

TEST_F(FullDisk, is_no_obstacle_to_a_start_after_a_crash) {
  const std::string content = random_text(3, 50'000);
  std::vector<BlobRef> refs;
  for (int i = 0; i < 40; ++i) {
    refs.push_back(fixture_.put_blob("k" + std::to_string(i), content).value());
  }
  fill();
  for (uint64_t seed = 0; seed < 6; ++seed) {
    SeededRandom random(seed);
    const auto left = disk_.crash_copy(random, {.survival = io::Survival::kRandom});
    ReplicaFixture again(std::vector<io::FileSystem*>(kDrivesOnDisk, left.get()), kDrivesOnDisk,
                         seed + 10);
    const Status started = again.start();
    ASSERT_TRUE(started.ok()) << started.error().to_string();
    EXPECT_EQ(again.store().status().drives_in_service(), kDrivesOnDisk);
    for (size_t i = 0; i < refs.size(); ++i) {
      const std::string key = "k" + std::to_string(i);
      ASSERT_EQ(again.read_blob(key, refs[i]).value(), content);
      ASSERT_TRUE(again.drop_blob(key, refs[i]).ok());
    }
  }
}

// As an older program left it: nothing is held for the indexes.
TEST_F(FullDisk, opens_drives_that_have_no_reserve_yet) {
  fixture_.stop();
  fixture_.reserve_file_bytes = 0;
  ASSERT_TRUE(fixture_.start().ok());
  const std::string content = random_text(4, kMiB);
  const BlobRef ref = fixture_.put_blob("a", content).value();
  fixture_.stop();
  for (size_t i = 0; i < kDrivesOnDisk; ++i) {
    const std::string held = "/d" + std::to_string(i) + "/reserve";
    if (disk_.info(held).ok()) {
      ASSERT_TRUE(disk_.remove_file(held).ok());
    }
  }
  fill();
  fixture_.reserve_file_bytes = kMiB;
  const Status started = fixture_.start();
  ASSERT_TRUE(started.ok()) << started.error().to_string();
  expect_all_in_service();
  EXPECT_EQ(fixture_.read_blob("a", ref).value(), content);
  ASSERT_TRUE(fixture_.drop_blob("a", ref).ok());
}

TEST_F(FullDisk, opens_without_a_reserve_each_time_that_there_was_room_at_the_start_before) {
  fixture_.stop();
  fixture_.reserve_file_bytes = 0;
  for (const char* value : {"first", "second", "third"}) {
    ASSERT_TRUE(fixture_.start().ok());
    ASSERT_TRUE(fixture_.put("a", value).ok());
    fixture_.stop();
    for (size_t i = 0; i < kDrivesOnDisk; ++i) {
      (void)disk_.remove_file("/d" + std::to_string(i) + "/reserve");
    }
    fill();
    const Status started = fixture_.start();
    ASSERT_TRUE(started.ok()) << value << ": " << started.error().to_string();
    expect_all_in_service();
    EXPECT_EQ(fixture_.get("a").value()->value, value);
    fixture_.stop();
    free_again();
  }
}

TEST_F(FullDisk, opens_without_a_reserve_after_a_sparse_copy_has_had_one_start) {
  fixture_.stop();
  fixture_.reserve_file_bytes = 0;
  for (size_t i = 0; i < kDrivesOnDisk; ++i) {
    const std::string drive = "/d" + std::to_string(i);
    (void)disk_.remove_file(drive + "/reserve");
    const auto file = disk_.open(drive + "/index/reserve", {.write = true}).value();
    const uint64_t bytes = file->size().value();
    ASSERT_TRUE(file->truncate(0).ok());
    ASSERT_TRUE(file->truncate(bytes).ok());
  }
  ASSERT_TRUE(fixture_.start().ok());
  fixture_.stop();
  fill();
  const Status started = fixture_.start();
  ASSERT_TRUE(started.ok()) << started.error().to_string();
  expect_all_in_service();
}

TEST_F(FullDisk, opens_a_drive_whose_index_reserve_cannot_be_removed) {
  fixture_.stop();
  ASSERT_TRUE(disk_.remove_file("/d0/index/reserve").ok());
  ASSERT_TRUE(io::create_directories(disk_, "/d0/index/reserve").ok());
  ASSERT_TRUE(disk_.open("/d0/reserve", {.write = true}).value()->truncate(kMiB).ok());
  fill();
  ASSERT_TRUE(fixture_.start().ok());
  expect_all_in_service();
}

TEST_F(FullDisk, a_file_that_index_reserve_is_a_link_to_keeps_its_bytes) {
  fixture_.stop();
  ASSERT_TRUE(disk_.open("/mine", {.write = true, .create = true}).value()->truncate(5).ok());
  ASSERT_TRUE(disk_.remove_file("/d0/index/reserve").ok());
  ASSERT_TRUE(disk_.link("/mine", "/d0/index/reserve").ok());
  ASSERT_TRUE(fixture_.start().ok());
  EXPECT_EQ(disk_.info("/mine").value().size_bytes, 5U);
  EXPECT_EQ(disk_.info("/d0/index/reserve").value().allocated_bytes, 80 * kKiB);
}

TEST_F(FullDisk, opens_a_drive_with_a_spare_log_that_cannot_be_removed) {
  fixture_.stop();
  ASSERT_TRUE(io::create_directories(disk_, "/d0/index/spare-1").ok());
  ASSERT_TRUE(fixture_.start().ok());
  expect_all_in_service();
}

// Nothing is held here, so the write of the index finds no room at all.
TEST_F(FullDisk, a_change_that_waits_for_room_keeps_nobody_waiting_and_is_made) {
  fixture_.stop();
  fixture_.reserve_file_bytes = 0;
  fixture_.drive_timeout = tests::kShortAnswerMax;
  ASSERT_TRUE(fixture_.start().ok());
  ASSERT_TRUE(fixture_.put("a", "before").ok());
  fill();
  Status last;
  for (int i = 0; i < 1000 && last.ok(); ++i) {
    const auto put = fixture_.put("a" + std::to_string(i), random_text(8, 5000));
    last = put.ok() ? Status() : Status(put.error());
  }
  EXPECT_EQ(last.error().reason, kReasonTooFewDrives) << last.error().to_string();
  EXPECT_EQ(fixture_.get("a").value()->value, "before");
  expect_all_in_service();
  free_again();
  // A busy machine may need longer than a drive has for its answer.
  const Deadline end = Deadline::after(std::chrono::seconds(30));
  while (!fixture_.put("a", "after").ok()) {
    ASSERT_FALSE(end.passed(std::chrono::steady_clock::now()));
  }
  expect_all_in_service();
}

TEST_F(FullDisk, takes_as_many_of_many_uploads_as_fit) {
  constexpr size_t kUploads = 8;  // each fits alone, all together do not
  const std::string content = random_text(5, 10 * kMiB);
  struct Upload {
    std::unique_ptr<BlobWriter> writer;
    Status status;
  };
  std::vector<Upload> uploads(kUploads);
  for (Upload& upload : uploads) {
    upload.writer = fixture_.run(fixture_.store().create_blob("p/a", content.size())).value();
  }
  for (size_t at = 0; at < content.size(); at += kMiB) {
    const Bytes piece = as_bytes(content).subspan(at, kMiB);
    for (Upload& upload : uploads) {
      if (!upload.status.ok()) continue;
      upload.status = fixture_.run(upload.writer->append(piece));
      if (!upload.status.ok()) upload.writer.reset();
    }
  }
  size_t done = 0;
  for (Upload& upload : uploads) {
    if (upload.status.ok()) {
      done += fixture_.run(upload.writer->finish()).ok() ? 1 : 0;
    } else {
      EXPECT_EQ(upload.status.error().code, Code::kNoSpace);
    }
  }
  EXPECT_GE(done, 3u);  // of 30 MiB each; a fourth would reach into the reserve
  EXPECT_LT(done, kUploads);
  expect_all_in_service();
}

TEST_F(FullDisk, uploads_that_stall_leave_room_for_others) {
  std::vector<std::unique_ptr<BlobWriter>> stalled;
  const std::string begun = random_text(6, 300'000);
  for (int i = 0; i < 20; ++i) {
    stalled.push_back(fixture_.run(fixture_.store().create_blob("p/a", 30 * kMiB)).value());
    ASSERT_TRUE(fixture_.run(stalled.back()->append(as_bytes(begun))).ok());
  }
  EXPECT_TRUE(fixture_.put_blob("b", random_text(7, 5 * kMiB)).ok());
}

}  // namespace
}  // namespace strata::store::local
