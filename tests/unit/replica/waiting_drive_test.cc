// Drives that are there and cannot be used: read-only, unreadable, a file in their place. They
// count as missing for as long as that lasts, and nobody has to say when it has ended.
#include <gtest/gtest.h>

#include "common/base/log.h"
#include "tests/disk/faulty_file_system.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/replica_fixture.h"

namespace strata::store::local {
namespace {

using fault::FaultRule;
using fault::Operation;
using tests::random_text;
using tests::ReplicaFixture;

// What a filesystem that is mounted read-only refuses.
constexpr std::array kWritingCalls = {
    Operation::kWrite,  Operation::kSync, Operation::kTruncate, Operation::kAllocate,
    Operation::kRename, Operation::kLink, Operation::kRemove,   Operation::kCreateDirectory,
    Operation::kLock};

struct Hindrance {
  std::string name;
  std::vector<FaultRule> rules;
};

std::vector<Hindrance> hindrances() {
  Hindrance read_only{.name = "read_only", .rules = {}};
  for (const Operation operation : kWritingCalls) {
    read_only.rules.push_back({.operation = operation, .code = Code::kPermissionDenied});
  }
  return {read_only,
          {"read_only_index",
           {{.operation = Operation::kWrite,
             .path_contains = "/index/",
             .code = Code::kPermissionDenied}}},
          {"without_permission", {{.code = Code::kPermissionDenied}}},
          {"index_without_permission",
           {{.operation = Operation::kOpen,
             .path_contains = "/index/",
             .code = Code::kPermissionDenied}}},
          {"unreadable", {{.operation = Operation::kRead, .code = Code::kIo}}},
          {"unreadable_index",
           {{.operation = Operation::kRead, .path_contains = "/index/", .code = Code::kIo}}},
          {"too_many_open_files", {{.operation = Operation::kOpen, .code = Code::kBusy}}}};
}

class WaitingDrive : public ::testing::Test {
 protected:
  void SetUp() override {
    log::start(log::Level::kOff, log::Format::kHuman);
    open(3);
  }
  void TearDown() override { log::start(log::Level::kWarning, log::Format::kHuman); }

  void open(uint32_t replicas) {
    fixture_.reset();
    memory_ = std::array<io::MemoryFileSystem, 3>();
    std::vector<io::FileSystem*> disks;
    faulty_.clear();
    for (io::MemoryFileSystem& disk : memory_) {
      faulty_.push_back(std::make_unique<fault::FaultyFileSystem>(disk));
      disks.push_back(faulty_.back().get());
    }
    fixture_ = std::make_unique<ReplicaFixture>(disks, replicas);
    ASSERT_TRUE(fixture_->start().ok());
  }
  void hinder(size_t drive, const std::vector<FaultRule>& rules) {
    ASSERT_TRUE(faulty_[drive]->set_plan({.seed = 0, .rules = rules}).ok());
  }
  void look(int times) {
    for (int i = 0; i < times; ++i) (void)fixture_->store().return_monitor().step();
  }
  DriveStatus status(size_t drive) { return fixture_->store().status().drives[drive]; }
  uint32_t in_service() { return fixture_->store().status().drives_in_service(); }

  std::array<io::MemoryFileSystem, 3> memory_;
  std::vector<std::unique_ptr<fault::FaultyFileSystem>> faulty_;
  std::unique_ptr<ReplicaFixture> fixture_;
};

TEST_F(WaitingDrive, any_one_is_done_without_at_the_start_and_comes_back_by_itself) {
  size_t drive = 0;
  for (const Hindrance& hindrance : hindrances()) {
    drive = (drive + 1) % 3;
    SCOPED_TRACE(hindrance.name + " on drive " + std::to_string(drive));
    ASSERT_TRUE(fixture_->put("a", hindrance.name).ok());
    fixture_->stop();
    hinder(drive, hindrance.rules);
    const Status started = fixture_->start();
    ASSERT_TRUE(started.ok()) << started.error().to_string();
    EXPECT_FALSE(status(drive).in_service);
    EXPECT_TRUE(status(drive).state.starts_with("waiting: ")) << status(drive).state;
    EXPECT_EQ(fixture_->get("a").value()->value, hindrance.name);
    ASSERT_TRUE(fixture_->put("a", "changed").ok());
    look(3);
    EXPECT_FALSE(status(drive).in_service || status(drive).joining) << status(drive).state;
    faulty_[drive]->clear_plan();
    look(2);
    EXPECT_TRUE(status(drive).joining) << status(drive).state;
    ASSERT_TRUE(fixture_->resync().ok());
    EXPECT_EQ(in_service(), 3u);
    EXPECT_EQ(fixture_->store().status().corrupt_found, 0u);
    EXPECT_EQ(fixture_->get("a").value()->value, "changed");
  }
}

TEST_F(WaitingDrive, with_identity_files_to_mend_is_mended_when_it_can_be_written) {
  for (size_t drive = 0; drive < 3; ++drive) {
    for (const std::string name : {"/identity", "/identity.copy"}) {
      SCOPED_TRACE(name + " of drive " + std::to_string(drive));
      fixture_->stop();
      const std::string file = "/d" + std::to_string(drive) + name;
      ASSERT_TRUE(memory_[drive].remove_file(file).ok());
      hinder(drive, hindrances().front().rules);
      const Status started = fixture_->start();
      ASSERT_TRUE(started.ok()) << started.error().to_string();
      EXPECT_EQ(in_service(), 2u);
      faulty_[drive]->clear_plan();
      look(2);
      ASSERT_TRUE(fixture_->resync().ok());
      EXPECT_EQ(in_service(), 3u);
      EXPECT_TRUE(memory_[drive].info(file).ok());
    }
  }
}

TEST_F(WaitingDrive, whose_folder_is_a_file_is_named_and_done_without) {
  fixture_->stop();
  ASSERT_TRUE(memory_[1].rename("/d1", "/away").ok());
  ASSERT_TRUE(memory_[1].open("/d1", {.write = true, .create = true}).ok());
  ASSERT_TRUE(fixture_->start().ok());
  EXPECT_NE(status(1).state.find("is a file"), std::string::npos) << status(1).state;
  ASSERT_TRUE(memory_[1].remove_file("/d1").ok());
  ASSERT_TRUE(memory_[1].rename("/away", "/d1").ok());
  look(2);
  ASSERT_TRUE(fixture_->resync().ok());
  EXPECT_EQ(in_service(), 3u);
}

TEST_F(WaitingDrive, whose_folder_becomes_a_file_while_it_serves_is_taken_back_too) {
  for (const bool by_write : {true, false}) {
    SCOPED_TRACE(by_write ? "a write finds it" : "the worker finds it");
    fixture_->store().wait_for_merges();  // else one of them could find it first
    ASSERT_TRUE(memory_[1].rename("/d1", "/away").ok());
    ASSERT_TRUE(memory_[1].open("/d1", {.write = true, .create = true}).ok());
    if (by_write) {
      ASSERT_TRUE(fixture_->put_blob("b", random_text(1, 300'000)).ok());
    } else {
      look(1);
    }
    EXPECT_EQ(in_service(), 2u);
    EXPECT_NE(status(1).state.find("its folder is gone"), std::string::npos) << status(1).state;
    ASSERT_TRUE(memory_[1].remove_file("/d1").ok());
    ASSERT_TRUE(memory_[1].rename("/away", "/d1").ok());
    look(2);
    ASSERT_TRUE(fixture_->resync().ok());
    EXPECT_EQ(in_service(), 3u);
  }
}

TEST_F(WaitingDrive, two_of_three_are_named_with_their_reasons_and_nothing_is_called_lost) {
  fixture_->stop();
  hinder(0, {{.code = Code::kPermissionDenied}});
  hinder(2, {{.operation = Operation::kRead, .path_contains = "/index/", .code = Code::kIo}});
  const Status started = fixture_->start();
  ASSERT_FALSE(started.ok());
  const std::string& told = started.error().message;
  EXPECT_NE(told.find("only 1 of 3 drives"), std::string::npos) << told;
  for (const std::string drive : {"(/d0): waiting: ", "(/d2): waiting: "}) {
    EXPECT_NE(told.find(drive), std::string::npos) << told;
  }
  EXPECT_EQ(told.find("accept-loss"), std::string::npos) << told;
}

// What it holds is nobody's to forget: with nothing mounted at the others a new cluster would be
// made of them.
TEST_F(WaitingDrive, beside_empty_folders_is_not_taken_for_a_cluster_that_never_served) {
  ASSERT_TRUE(fixture_->put("a", "1").ok());
  fixture_->stop();
  hinder(0, hindrances().front().rules);
  for (const size_t drive : {size_t{1}, size_t{2}}) {
    ASSERT_TRUE(memory_[drive].rename("/d" + std::to_string(drive), "/away").ok());
  }
  EXPECT_FALSE(fixture_->start().ok());
  for (const size_t drive : {size_t{1}, size_t{2}}) {
    EXPECT_FALSE(memory_[drive].info("/d" + std::to_string(drive) + "/identity").ok());
  }
}

TEST_F(WaitingDrive, with_one_copy_of_everything_takes_its_own_with_it_and_brings_it_back) {
  open(1);
  constexpr size_t kOwnKeys = 30;
  const auto key_of = [](size_t number) { return "key" + std::to_string(number); };
  for (size_t i = 0; i < kOwnKeys; ++i) ASSERT_TRUE(fixture_->put(key_of(i), "v").ok());
  fixture_->stop();
  hinder(1, hindrances().front().rules);
  ASSERT_TRUE(fixture_->start().ok());
  size_t away = 0;
  for (size_t i = 0; i < kOwnKeys; ++i) away += fixture_->get(key_of(i)).ok() ? 0 : 1;
  EXPECT_GT(away, 0u);
  EXPECT_LT(away, kOwnKeys);
  faulty_[1]->clear_plan();
  look(2);
  EXPECT_EQ(in_service(), 3u);
  for (size_t i = 0; i < kOwnKeys; ++i) EXPECT_EQ(fixture_->get(key_of(i)).value()->value, "v");
}

TEST_F(WaitingDrive, that_turns_read_only_while_it_serves_has_failed) {
  hinder(1, hindrances().front().rules);
  ASSERT_TRUE(fixture_->put("a", "1").ok());
  EXPECT_EQ(in_service(), 2u);
  faulty_[1]->clear_plan();
  look(3);
  EXPECT_EQ(in_service(), 2u);
  ASSERT_TRUE(fixture_->store().return_drive({faulty_[1].get(), "/d1"}).ok());
  ASSERT_TRUE(fixture_->resync().ok());
  EXPECT_EQ(in_service(), 3u);
}

TEST_F(WaitingDrive, that_fails_to_write_at_the_start_needs_a_word) {
  fixture_->stop();
  hinder(1, {{.operation = Operation::kSync, .code = Code::kIo}});
  ASSERT_TRUE(fixture_->start().ok());
  EXPECT_NE(status(1).state.find("cannot be opened"), std::string::npos) << status(1).state;
  faulty_[1]->clear_plan();
  look(3);
  EXPECT_EQ(in_service(), 2u);
  ASSERT_TRUE(fixture_->store().return_drive({faulty_[1].get(), "/d1"}).ok());
  ASSERT_TRUE(fixture_->resync().ok());
  EXPECT_EQ(in_service(), 3u);
}

}  // namespace
}  // namespace strata::store::local
