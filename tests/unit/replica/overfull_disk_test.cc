// A disk that the store's own writes would fill to the last byte, and starts on one that is.
#include <gtest/gtest.h>

#include <array>
#include <thread>

#include "common/base/log.h"
#include "common/runtime/async/when_all.h"
#include "tests/disk/faulty_file_system.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/manual_clock.h"
#include "tests/support/replica_fixture.h"

namespace strata::store::local {
namespace {

using async::Task;
using fault::Operation;
using tests::random_text;
using tests::ReplicaFixture;

constexpr uint64_t kSmallDiskBytes = 128 * kMiB;
constexpr uint64_t kKeptFreeBytes = kSmallDiskBytes / io::kReserveDivisor;

uint64_t free_bytes_of(io::FileSystem& disk) {
  return disk.space("/").value().available_bytes;
}

class OverfullDisk : public ::testing::Test {
 protected:
  void SetUp() override { log::start(log::Level::kOff, log::Format::kHuman); }
  void TearDown() override {
    slow_.clear_plan();
    fixture_.reset();
    log::start(log::Level::kWarning, log::Format::kHuman);
  }

  // With a copy on each drive, and the limits of a server.
  Status start(const std::vector<io::FileSystem*>& disks) {
    fixture_.reset();
    fixture_.emplace(disks, static_cast<uint32_t>(disks.size()), ++starts_);
    fixture_->ledger = std::make_shared<io::SpaceLedger>(&clock_);
    fixture_->reserve_file_bytes = drive::kReserveFileBytesMin;
    fixture_->small_blob_bytes_max = drive::kSmallBlobBytesMax;
    return fixture_->start();
  }
  // The same on one disk, until the drives have their reserves.
  void start_on_one_disk(size_t drives) {
    ASSERT_TRUE(start(std::vector<io::FileSystem*>(drives, &slow_)).ok());
    for (size_t i = 0; i < drives; ++i) ASSERT_TRUE(gets_reserve(disk_, i));
  }
  template <typename Condition>
  bool comes_true(Condition condition) {
    const Deadline end = Deadline::after(std::chrono::seconds(60));
    do {
      clock_.advance(io::kSpaceAge * 2);
      if (condition()) return true;
      std::this_thread::yield();
    } while (!end.passed(std::chrono::steady_clock::now()));
    return false;
  }
  bool gets_reserve(io::FileSystem& disk, size_t drive) {
    return comes_true([&] {
      const auto file = disk.info("/d" + std::to_string(drive) + "/reserve");
      return file.ok() && file->size_bytes == drive::kReserveFileBytesMin;
    });
  }
  // Another program takes all but so much.
  void fill(io::FileSystem& disk, uint64_t left_bytes) {
    auto file = disk.open("/others", {.write = true, .create = true}).value();
    // A table that is written in the background may take some between the look and the call.
    ASSERT_TRUE(comes_true([&] {
      return file->allocate(file->size().value(), free_bytes_of(disk) - left_bytes).ok();
    }));
    clock_.advance(io::kSpaceAge * 2);
  }
  void hinder_writes(const std::string& path, fault::Effect effect) {
    fault::FaultPlan plan;
    for (const Operation operation : {Operation::kWrite, Operation::kAllocate}) {
      plan.rules.push_back({.operation = operation,
                            .path_contains = path,
                            .effect = effect,
                            .code = Code::kNoSpace,
                            .delay = fault::kMaxDelay});
    }
    ASSERT_TRUE(slow_.set_plan(std::move(plan)).ok());
  }

  Task<Result<BlobRef>> put(std::string key) {
    Store& store = fixture_->store();
    CO_TRY_ASSIGN(auto writer, co_await store.create_blob("p/" + key, body_.size()));
    CO_TRY(co_await writer->append(as_bytes(body_)));
    CO_TRY_ASSIGN(const BlobRef ref, co_await writer->finish());
    Mutation mutation;
    mutation.placement = "p/" + key;
    mutation.puts.push_back({key, "row"});
    mutation.adopts.push_back(std::move(writer));
    CO_TRY(co_await store.commit(std::move(mutation)));
    co_return ref;
  }
  Task<Result<BlobRef>> let_writes_go_on() {
    slow_.clear_plan();
    co_return BlobRef();
  }
  // Under the keys "0" and on. Nothing is written before all have been let in or refused.
  std::vector<Result<BlobRef>> put_at_once(size_t count) {
    hinder_writes(".seg", fault::Effect::kDelay);
    std::vector<Task<Result<BlobRef>>> puts;
    puts.reserve(count + 1);
    for (size_t i = 0; i < count; ++i) puts.push_back(put(std::to_string(i)));
    puts.push_back(let_writes_go_on());
    std::vector<Result<BlobRef>> refs = fixture_->run(async::when_all(std::move(puts)));
    refs.pop_back();
    return refs;
  }
  void expect_room_for_deletes_after_many_puts(size_t drives) {
    start_on_one_disk(drives);
    fill(disk_, kKeptFreeBytes + 24 * kMiB);
    const std::vector<Result<BlobRef>> refs = put_at_once(40);
    const auto taken = std::ranges::count_if(refs, [](const auto& ref) { return ref.ok(); });
    EXPECT_GE(static_cast<size_t>(taken), 24 / drives - 2);
    ASSERT_FALSE(refs.back().ok());
    EXPECT_EQ(refs.back().error().code, Code::kNoSpace) << refs.back().error().to_string();
    EXPECT_GE(free_bytes_of(disk_), kKeptFreeBytes - kMiB);
    ASSERT_TRUE(refs.front().ok());
    EXPECT_TRUE(fixture_->drop_blob("0", *refs.front()).ok());
  }

  const std::string body_ = random_text(1, kMiB);
  io::ManualClock clock_;
  io::MemoryFileSystem disk_{{.capacity_bytes = kSmallDiskBytes}};
  io::MemoryFileSystem second_{{.capacity_bytes = kSmallDiskBytes}};
  io::MemoryFileSystem third_{{.capacity_bytes = kSmallDiskBytes}};
  std::array<std::unique_ptr<io::MemoryFileSystem>, 3> copies_;
  fault::FaultyFileSystem slow_{disk_};
  uint64_t starts_ = 0;
  std::optional<ReplicaFixture> fixture_;
};

TEST_F(OverfullDisk, bodies_that_wait_for_one_drive_leave_room_for_deletes) {
  expect_room_for_deletes_after_many_puts(1);
}

TEST_F(OverfullDisk, bodies_that_wait_for_three_drives_leave_room_for_deletes) {
  expect_room_for_deletes_after_many_puts(3);
}

TEST_F(OverfullDisk, runs_that_wait_for_their_files_keep_their_room) {
  start_on_one_disk(1);
  fill(disk_, kKeptFreeBytes + 8 * kMiB);
  std::vector<std::unique_ptr<BlobWriter>> uploads(16);
  for (auto& upload : uploads) {
    upload = fixture_->run(fixture_->store().create_blob("p/a", body_.size() + 1)).value();
    ASSERT_TRUE(fixture_->run(upload->append(as_bytes(body_).first(200'000))).ok());
  }
  hinder_writes("/blobs/", fault::Effect::kDelay);
  size_t taken = 0;
  for (const auto& upload : uploads) {
    if (!fixture_->run(upload->append(as_bytes(body_).subspan(200'000))).ok()) break;
    ++taken;
  }
  slow_.clear_plan();
  EXPECT_GT(taken, 0U);
  EXPECT_LE(taken, 8U);
}

TEST_F(OverfullDisk, bodies_that_were_written_together_give_their_space_back_one_by_one) {
  start_on_one_disk(1);
  const std::vector<Result<BlobRef>> refs = put_at_once(24);
  fill(disk_, 0);
  for (size_t i = 0; i < refs.size(); i += 2) {
    ASSERT_TRUE(fixture_->drop_blob(std::to_string(i), refs[i].value()).ok());
  }
  EXPECT_TRUE(comes_true([&] { return free_bytes_of(disk_) >= 10 * kMiB; }));
  for (size_t i = 1; i < refs.size(); i += 2) {
    EXPECT_TRUE(fixture_->read_blob(std::to_string(i), *refs[i]).value() == body_);
  }
}

TEST_F(OverfullDisk, rows_without_end_leave_room_for_deletes) {
  start_on_one_disk(1);
  fill(disk_, 0);
  Result<Sequence> last = Sequence(0);
  size_t rows = 0;
  for (; last.ok() && rows < 10'000; ++rows) {
    last = fixture_->put(std::to_string(rows), random_text(rows, 2000));
  }
  ASSERT_FALSE(last.ok());
  EXPECT_EQ(last.error().code, Code::kNoSpace) << last.error().to_string();
  for (size_t i = 0; i < std::min<size_t>(rows, 100); ++i) {
    const Result<Sequence> removed = fixture_->remove(std::to_string(i));
    ASSERT_TRUE(removed.ok()) << removed.error().to_string();
  }
}

TEST_F(OverfullDisk, a_full_drive_that_is_being_filled_waits_and_the_others_go_on) {
  ASSERT_TRUE(start({&disk_}).ok());
  ASSERT_TRUE(fixture_->store().add_drive({&second_, "/d1"}).ok());
  ASSERT_TRUE(gets_reserve(second_, 1));
  fill(second_, kKeptFreeBytes);
  for (int i = 0; i < 30; ++i) {
    const Result<BlobRef> ref = fixture_->put_blob(std::to_string(i), body_);
    ASSERT_TRUE(ref.ok()) << ref.error().to_string();
  }
  EXPECT_GE(free_bytes_of(second_), kKeptFreeBytes - kMiB);
}

// Each drive stands at another point, and none has a reserve or room for what it lacks.
TEST_F(OverfullDisk, a_start_serves_without_the_bodies_that_drives_have_no_room_for) {
  const std::vector<io::MemoryFileSystem*> disks = {&disk_, &second_, &third_};
  ASSERT_TRUE(start({disks.begin(), disks.end()}).ok());
  SeededRandom random(1);
  std::vector<BlobRef> refs;
  for (size_t i = 0; i < disks.size(); ++i) {
    ASSERT_TRUE(gets_reserve(*disks[i], i));
    for (int more = 0; more < 4; ++more) {
      refs.push_back(fixture_->put_blob(std::to_string(refs.size()), body_).value());
    }
    copies_[i] = disks[i]->crash_copy(random, {.survival = io::Survival::kEverything});
    ASSERT_TRUE(copies_[i]->remove_file("/d" + std::to_string(i) + "/reserve").ok());
    fill(*copies_[i], 512 * kKiB);
  }
  const Status started = start({copies_[0].get(), copies_[1].get(), copies_[2].get()});
  ASSERT_TRUE(started.ok()) << started.error().to_string();
  for (size_t i = 0; i < refs.size(); ++i) {
    EXPECT_TRUE(fixture_->read_blob(std::to_string(i), refs[i]).value() == body_);
    const Result<Sequence> dropped = fixture_->drop_blob(std::to_string(i), refs[i]);
    ASSERT_TRUE(dropped.ok()) << dropped.error().to_string();
  }
  EXPECT_TRUE(comes_true([&] { return free_bytes_of(*copies_[2]) >= 9 * kMiB; }));
}

TEST_F(OverfullDisk, a_start_that_can_write_nothing_ends_and_says_why) {
  start_on_one_disk(1);
  ASSERT_TRUE(fixture_->put("a", "1").ok());
  fixture_->stop();
  hinder_writes(".seg", fault::Effect::kError);
  const Status started = fixture_->start();
  ASSERT_FALSE(started.ok());
  EXPECT_NE(started.error().message.find("nothing is lost"), std::string::npos)
      << started.error().message;
  slow_.clear_plan();
  ASSERT_TRUE(fixture_->start().ok());
  EXPECT_EQ(fixture_->get("a").value()->value, "1");
}

}  // namespace
}  // namespace strata::store::local
