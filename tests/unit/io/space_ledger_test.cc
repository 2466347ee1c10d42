// The account of a filesystem's free space that its users share.
#include <gtest/gtest.h>

#include "common/runtime/io/space_ledger.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/manual_clock.h"

namespace strata::io {
namespace {

constexpr uint64_t kCapacity = 160 * kMiB;
constexpr uint64_t kReserve = kCapacity / kReserveDivisor;

class SpaceLedgerTest : public ::testing::Test {
 protected:
  std::unique_ptr<SpaceShare> join(SpaceLedger::User user = SpaceLedger::User::kDrive) {
    return ledger_.join(disk_, "/", user).value();
  }
  // Another program writes a file of that size.
  void fill(const std::string& name, uint64_t bytes) {
    auto file = disk_.open(name, {.write = true, .create = true}).value();
    ASSERT_TRUE(file->truncate(0).ok());
    ASSERT_TRUE(file->allocate(0, bytes).ok());
    clock_.advance(kSpaceAge * 2);
  }

  MemoryFileSystem disk_{{.capacity_bytes = kCapacity}};
  ManualClock clock_;
  SpaceLedger ledger_{&clock_};
};

TEST_F(SpaceLedgerTest, drives_on_one_filesystem_share_its_space_and_one_reserve) {
  const auto first = join();
  const auto second = join();
  EXPECT_TRUE(first->same_filesystem(*second));
  EXPECT_EQ(first->reserve_bytes(), kReserve);
  fill("/others", kCapacity - kReserve - 2 * kMiB);
  ASSERT_TRUE(first->take(kMiB).ok());
  EXPECT_EQ(second->take(kMiB + 1).error().code, Code::kNoSpace);
  EXPECT_TRUE(second->take(kMiB).ok());
  MemoryFileSystem other({.capacity_bytes = kCapacity});
  const auto elsewhere = ledger_.join(other, "/", SpaceLedger::User::kDrive).value();
  EXPECT_FALSE(first->same_filesystem(*elsewhere));
  EXPECT_TRUE(elsewhere->take(140 * kMiB).ok());
}

TEST_F(SpaceLedgerTest, what_waits_to_be_written_keeps_its_room_however_long) {
  const auto share = join();
  const auto volumes = join(SpaceLedger::User::kVolumes);
  fill("/others", kCapacity - kReserve - 8 * kMiB);
  SpaceClaim upload(*share);
  SpaceHold body = share->hold(5 * kMiB).value();
  const SpaceHold run = upload.expect(2 * kMiB, 0).value();
  SpaceHold row = share->hold_always(kMiB);
  clock_.advance(kClaimAge * 2);
  EXPECT_EQ(share->hold(1).error().code, Code::kNoSpace);
  EXPECT_FALSE(volumes->may_grow());
  row.release();
  EXPECT_TRUE(share->fits(kMiB).ok()) << "it was never written";
  auto file = disk_.open("/body", {.write = true, .create = true}).value();
  ASSERT_TRUE(file->allocate(0, 5 * kMiB).ok());
  body.release();
  EXPECT_TRUE(share->fits(kMiB).ok());
  EXPECT_FALSE(share->fits(kMiB + 1).ok());
}

TEST_F(SpaceLedgerTest, drives_divide_what_is_too_little_for_all_that_they_lack) {
  const auto first = join();
  const auto second = join();
  first->set_shortfall(4 * kMiB);
  second->set_shortfall(4 * kMiB);
  EXPECT_EQ(first->refill_bytes_max(8 * kMiB), 4 * kMiB);
  EXPECT_EQ(first->refill_bytes_max(2 * kMiB), kMiB);
  first->set_shortfall(3 * kMiB);
  EXPECT_EQ(first->refill_bytes_max(kMiB), 0U);
  EXPECT_EQ(second->refill_bytes_max(kMiB), kMiB);
}

TEST_F(SpaceLedgerTest, what_a_drive_lacks_goes_before_new_data) {
  const auto first = join();
  auto second = join();
  second->set_shortfall(100 * kMiB);
  EXPECT_FALSE(first->fits(60 * kMiB).ok());
  EXPECT_FALSE(first->is_full());
  second->set_shortfall(kCapacity);
  EXPECT_TRUE(first->is_full());
  second.reset();
  EXPECT_TRUE(first->fits(60 * kMiB).ok());
}

TEST_F(SpaceLedgerTest, uploads_claim_what_is_to_come_and_those_that_stall_lose_the_claim) {
  const auto share = join();
  SpaceClaim upload(*share);
  ASSERT_TRUE(upload.expect(kMiB, 100 * kMiB).ok());
  EXPECT_FALSE(share->fits(80 * kMiB).ok());
  SpaceClaim second(*share);
  EXPECT_EQ(second.expect(kMiB, 80 * kMiB).error().code, Code::kNoSpace);
  clock_.advance(kClaimAge + kSpaceAge * 2);
  EXPECT_TRUE(share->fits(80 * kMiB).ok());
  EXPECT_TRUE(second.expect(kMiB, 80 * kMiB).ok());
  EXPECT_EQ(upload.expect(kMiB, 99 * kMiB).error().code, Code::kNoSpace) << "it comes again";
  second.release();
  EXPECT_TRUE(upload.expect(kMiB, 99 * kMiB).ok());
}

TEST_F(SpaceLedgerTest, volumes_stop_growing_before_the_reserve_is_touched) {
  const auto volumes = join(SpaceLedger::User::kVolumes);
  fill("/others", kCapacity - kMiB);
  EXPECT_TRUE(volumes->may_grow()) << "nobody needs a reserve here";
  const auto drive = join();
  EXPECT_FALSE(volumes->may_grow());
  EXPECT_TRUE(drive->is_full());
  fill("/others", kCapacity - kReserve - kMiB);
  EXPECT_TRUE(volumes->may_grow());
  EXPECT_FALSE(drive->is_full());
}

}  // namespace
}  // namespace strata::io
