// A drive of format 1 is opened, changed and cleaned, and the power is cut after every step.
#include <gtest/gtest.h>

#include "common/base/log.h"
#include "objstore/store/local/drive/garbage.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/format1_index.h"
#include "tests/support/replica_fixture.h"
#include "tests/support/seeds.h"

namespace strata::store::local {
namespace {

class UpgradeCrash : public ::testing::Test {
 protected:
  static constexpr size_t kBlobs = 24;
  static constexpr uint64_t kDiskBytes = 256 * kMiB;

  void SetUp() override {
    log::start(log::Level::kOff, log::Format::kHuman);
    tests::ReplicaFixture store({&old_}, 1);
    ASSERT_TRUE(store.start().ok());
    for (size_t i = 0; i < kBlobs; ++i) refs_.push_back(store.put_blob(key(i), content(i)).value());
    store.stop();
    tests::rewrite_as_format1(old_, "/d0", 4);
  }
  void TearDown() override { log::start(log::Level::kWarning, log::Format::kHuman); }

  static std::string key(size_t number) { return "key" + std::to_string(number); }
  // In a table, in a value file, and in a file of its own.
  static std::string content(size_t number) {
    return tests::random_text(number, number == 1 ? 100 : number == 3 ? 140'000 : 20'000);
  }

  // Drops every second blob and has the value files emptied. Returns how many drops succeeded.
  size_t upgrade(io::MemoryFileSystem& disk) {
    size_t dropped = 0;
    {
      tests::ReplicaFixture store({&disk}, 1);
      if (!store.start().ok()) return 0;
      while (2 * dropped < kBlobs && store.drop_blob(key(2 * dropped), refs_[2 * dropped]).ok()) {
        ++dropped;
      }
    }
    drive::IndexCache cache(kMiB);
    const auto index = drive::Index::open(disk, "/d0/index", cache, [](const Error&) {});
    if (!index.ok()) return dropped;
    drive::GarbageCollector collector({.index = **index,
                                       .capacity_bytes = kDiskBytes,
                                       .usable_bytes = [] { return kDiskBytes; },
                                       .usable = [] { return Status(); },
                                       .as_writer = [](const auto& work) { return work(); }});
    for (int steps = 0; steps < 20; ++steps) {
      const Result<bool> worked = collector.step(drive::Urgency::kShortOfSpace);
      if (!worked.ok() || !*worked) break;
    }
    emptied_ = disk.powered() && (*index)->value_files().empty();
    return dropped;
  }

  void expect_whole(io::MemoryFileSystem& disk, size_t dropped) {
    tests::ReplicaFixture store({&disk}, 1);
    const Status started = store.start();
    ASSERT_TRUE(started.ok()) << started.error().to_string();
    for (size_t i = 0; i < kBlobs; ++i) {
      const bool there = store.get(key(i)).value().has_value();
      if (i != 2 * dropped) {
        ASSERT_EQ(there, i % 2 == 1 || i > 2 * dropped) << i;
      }
      if (!there) continue;
      const Result<std::string> read = store.read_blob(key(i), refs_[i]);
      ASSERT_TRUE(read.ok()) << i << ": " << read.error().to_string();
      ASSERT_EQ(*read, content(i));
    }
    EXPECT_EQ(store.store().status().corrupt_found, 0u);
  }

  const uint64_t seed_ = tests::test_seed();
  SeededRandom random_{seed_};
  io::MemoryFileSystem old_{{.capacity_bytes = kDiskBytes}};
  std::vector<BlobRef> refs_;
  bool emptied_ = false;
};

TEST_F(UpgradeCrash, a_cut_at_any_step_loses_nothing_and_no_older_program_passes_over_a_segment) {
  uint64_t cut = 0;
  for (; !emptied_; ++cut) {
    ASSERT_LT(cut, 2'000u) << "the value files are never emptied";
    SCOPED_TRACE("cut " + std::to_string(cut) + ", STRATA_TEST_SEED=" + std::to_string(seed_));
    const auto disk = old_.crash_copy(random_, {.survival = io::Survival::kEverything});
    disk->cut_after(cut);
    const size_t dropped = upgrade(*disk);
    disk->crash(random_);
    if (disk->info("/d0/index/" + drive::segment_name(1)).ok()) {
      ASSERT_GE(drive::read_identity(*disk, "/d0").value().format, 2u);
    }
    ASSERT_NO_FATAL_FAILURE(expect_whole(*disk, dropped));
  }
  EXPECT_GT(cut, 50u);
}

TEST_F(UpgradeCrash, on_a_full_disk_it_opens_and_takes_deletes) {
  const uint64_t used = kDiskBytes - old_.space("/").value().available_bytes;
  old_.set_capacity(used);
  {
    tests::ReplicaFixture store({&old_}, 1);
    const Status started = store.start();
    ASSERT_TRUE(started.ok()) << started.error().to_string();
    for (size_t i = 0; i < kBlobs; i += 2) ASSERT_TRUE(store.drop_blob(key(i), refs_[i]).ok());
  }
  expect_whole(old_, kBlobs / 2);
}

}  // namespace
}  // namespace strata::store::local
