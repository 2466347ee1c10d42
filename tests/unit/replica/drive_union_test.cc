// Starts at which too many drives are incomplete, as salvages leave them.
#include <gtest/gtest.h>

#include <map>

#include "common/base/log.h"
#include "objstore/store/local/drive/drive.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/index_access.h"
#include "tests/support/replica_fixture.h"
#include "tests/support/sweep.h"

namespace strata::store::local {
namespace {

class SalvagedDrives : public ::testing::Test {
 protected:
  void SetUp() override { log::start(log::Level::kOff, log::Format::kHuman); }
  void TearDown() override { log::start(log::Level::kWarning, log::Format::kHuman); }

  static std::string folder(size_t drive) { return "/d" + std::to_string(drive); }
  void start(size_t drives) {
    std::vector<io::FileSystem*> disks;
    for (size_t i = 0; i < drives; ++i) {
      disks_.push_back(std::make_unique<io::MemoryFileSystem>());
      disks.push_back(disks_.back().get());
    }
    fixture_ = std::make_unique<tests::ReplicaFixture>(disks, 3);
    fixture_->start().value();
    for (size_t i = 0; i < 12; ++i) put("k" + std::to_string(i), i % 2 == 0 ? 100 : 100'000);
  }
  void put(const std::string& key, size_t bytes) {
    const std::string content = tests::random_text(model_.size(), bytes);
    model_[key] = {fixture_->put_blob(key, content).value(), content};
  }
  void drop(const std::string& key) {
    ASSERT_TRUE(fixture_->drop_blob(key, model_.at(key).first).ok());
    model_.erase(key);
  }
  Status start_without(std::optional<size_t> away) {
    fixture_->stop();
    for (size_t i = 0; i < disks_.size(); ++i) {
      fixture_->disks()[i] = i == away ? nullptr : disks_[i].get();
    }
    return fixture_->start();
  }
  // What a salvage makes of a drive that has lost the records of these keys.
  void salvage(size_t drive, const std::vector<std::string>& lost) {
    fixture_->stop();
    const auto seed =
        drive::RecordSeed::of_cluster(drive::read_identity(*disks_[drive], folder(drive))->cluster);
    tests::with_index(*disks_[drive], folder(drive), [&](drive::Index& index) {
      drive::Batch batch = index.batch();
      for (const std::string& key : lost) {
        batch.remove(drive::Table::kRows, key);
        batch.remove(drive::Table::kBlobs, drive::Id128{model_.at(key).first.id.bytes}.key());
      }
      const std::string last = tests::keys_of(index, drive::Table::kLog).back();
      batch.put(drive::Table::kMeta, drive::kFillingName, "1");
      batch.put(drive::Table::kMeta, drive::kLogStartName,
                drive::encode_number(seed, drive::kLogStartName, *drive::decode_log_key(last)));
      index.write(batch, true).value();
    });
  }
  void expect_everything(std::optional<size_t> away) {
    const Status started = start_without(away);
    ASSERT_TRUE(started.ok()) << started.error().to_string();
    std::vector<std::string> listed;
    const std::vector<Row> rows = fixture_->scan().value();
    listed.reserve(rows.size());
    for (const Row& row : rows) listed.push_back(row.key);
    std::vector<std::string> expected;
    for (const auto& [key, blob] : model_) {
      expected.push_back(key);
      const auto read = fixture_->read_blob(key, blob.first);
      EXPECT_TRUE(read.ok() && *read == blob.second) << key;
    }
    EXPECT_EQ(listed, expected);
  }
  void expect_everything_on_each() {
    ASSERT_NO_FATAL_FAILURE(expect_everything({}));
    ASSERT_TRUE(fixture_->resync().ok());
    for (size_t away = 0; away < disks_.size(); ++away) {
      ASSERT_NO_FATAL_FAILURE(expect_everything(away));
      ASSERT_TRUE(start_without({}).ok());
      ASSERT_TRUE(fixture_->resync().ok());
    }
    put("new", 10);
  }

  std::vector<std::unique_ptr<io::MemoryFileSystem>> disks_;
  std::unique_ptr<tests::ReplicaFixture> fixture_;
  std::map<std::string, std::pair<BlobRef, std::string>> model_;
};

TEST_F(SalvagedDrives, three_of_three_start_and_complete_each_other) {
  start(3);
  salvage(0, {"k0", "k1", "k2", "k3"});
  salvage(1, {"k2", "k3", "k4", "k5"});
  salvage(2, {"k0", "k5", "k6"});
  EXPECT_FALSE(start_without(2).ok());
  expect_everything_on_each();
}

TEST_F(SalvagedDrives, three_of_five_start_and_complete_each_other) {
  start(5);
  salvage(0, {"k0", "k1", "k2", "k3"});
  salvage(1, {"k4", "k5", "k6", "k7"});
  salvage(2, {"k8", "k9", "k10", "k11"});
  expect_everything_on_each();
}

TEST_F(SalvagedDrives, two_that_are_left_list_what_either_has) {
  start(3);
  salvage(0, {"k0", "k1"});
  salvage(1, {"k2", "k3"});
  fixture_->accept_loss = {drive::read_identity(*disks_[2], folder(2))->drive.to_hex()};
  expect_everything(2);
  expect_everything(2);
}

TEST_F(SalvagedDrives, one_that_was_away_brings_back_nothing_deleted_and_undoes_no_write) {
  for (const bool salvaged_too : {false, true}) {
    SCOPED_TRACE(salvaged_too);
    fixture_.reset();
    disks_.clear();
    model_.clear();
    start(3);
    ASSERT_TRUE(start_without(0).ok());
    put("late", 100);
    drop("k4");
    drop("k5");
    salvage(1, {"k0", "late"});
    salvage(2, {"k0", "k1"});
    if (salvaged_too) salvage(0, {"k2"});
    expect_everything_on_each();
  }
}

TEST_F(SalvagedDrives, one_that_was_away_undoes_no_write_when_the_third_is_lost) {
  start(3);
  ASSERT_TRUE(start_without(0).ok());
  put("late", 100);
  drop("k4");
  salvage(1, {"k0"});
  fixture_->accept_loss = {drive::read_identity(*disks_[2], folder(2))->drive.to_hex()};
  expect_everything(2);
}

TEST_F(SalvagedDrives, one_that_was_away_undoes_no_write_beside_a_fourth_that_is_complete) {
  start(4);
  ASSERT_TRUE(start_without(0).ok());
  for (size_t i = 0; i < 30; ++i) put("late" + std::to_string(i), 100);
  // All stand at the same marker then.
  ASSERT_TRUE(start_without(0).ok());
  salvage(1, {});
  salvage(2, {});
  expect_everything({});
}

TEST_F(SalvagedDrives, a_power_cut_during_that_start_loses_nothing) {
  start(3);
  salvage(0, {"k0", "k1"});
  salvage(1, {"k1", "k2"});
  salvage(2, {"k3"});
  SeededRandom random(1);
  const auto salvaged = std::move(disks_);
  tests::Sweep sweep;
  const uint64_t stride = sweep.stride(21);
  for (size_t cut = 0; cut < salvaged.size(); ++cut) {
    bool lasted = false;
    for (uint64_t after = 7 * cut % stride; !lasted; after += stride) {
      SCOPED_TRACE(folder(cut) + " after " + std::to_string(after));
      ASSERT_LT(after, 1000U);
      fixture_->stop();
      disks_.clear();
      for (const auto& disk : salvaged) {
        disks_.push_back(disk->crash_copy(random, {.survival = io::Survival::kEverything}));
      }
      disks_[cut]->cut_after(after);
      lasted = start_without({}).ok() && fixture_->store().status().drives_in_service() == 3;
      fixture_->stop();
      sweep.count(!disks_[cut]->powered());
      for (auto& disk : disks_)
        disk = disk->crash_copy(random, {.survival = io::Survival::kNothing});
      ASSERT_NO_FATAL_FAILURE(expect_everything({}));
    }
  }
}

}  // namespace
}  // namespace strata::store::local
