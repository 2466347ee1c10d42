// One flipped bit does not close the only drive, whichever file of its index has it.
#include <gtest/gtest.h>

#include "common/base/log.h"
#include "objstore/store/inspector.h"
#include "tests/fault/known_store.h"
#include "tests/support/damage.h"
#include "tests/support/seeds.h"
#include "tests/support/sweep.h"

namespace strata::store::local {
namespace {

class OnlyDrive : public ::testing::Test {
 protected:
  static constexpr size_t kRows = 60;
  static constexpr const char* kIndex = "/d0/index";

  void SetUp() override { log::start(log::Level::kOff, log::Format::kHuman); }
  void TearDown() override { log::start(log::Level::kWarning, log::Format::kHuman); }

  // Half of the rows are in tables, and half in records that a start replays.
  std::unique_ptr<io::MemoryFileSystem> after_a_kill() {
    io::MemoryFileSystem disk;
    tests::ReplicaFixture fixture({&disk}, 1);
    for (size_t i = 0; i < kRows; ++i) {
      if (i == kRows / 2) fixture.stop();
      if (i % (kRows / 2) == 0) CHECK(fixture.start().ok());
      CHECK(fixture.put(std::to_string(i), "row").ok());
    }
    CHECK(fixture.put("last", "no later record proves this one").ok());
    return copy(disk);
  }
  std::unique_ptr<io::MemoryFileSystem> copy(const io::MemoryFileSystem& disk) {
    return disk.crash_copy(random_, {.survival = io::Survival::kEverything});
  }
  // How many cannot be read. None may be wrong.
  static size_t unreadable(tests::ReplicaFixture& fixture) {
    size_t errors = 0;
    for (size_t i = 0; i < kRows; ++i) {
      const auto row = fixture.get(std::to_string(i));
      errors += row.ok() ? 0 : 1;
      EXPECT_TRUE(!row.ok() || (*row && (*row)->value == "row")) << i;
    }
    return errors;
  }

  const uint64_t seed_ = tests::test_seed();
  SeededRandom random_{seed_};
};

TEST_F(OnlyDrive, starts_with_one_flipped_bit_and_has_everything_after_the_next_start) {
  tests::Sweep sweep;
  const auto base = after_a_kill();
  for (auto [path, bytes] : tests::folder_content(*base, kIndex)) {
    while (!bytes.empty() && bytes.back() == std::byte{0}) bytes.pop_back();
    if (bytes.empty()) continue;
    for (size_t trial = 0; trial < (sweep.whole() ? 500 : 6); ++trial) {
      const uint64_t at = random_.below(bytes.size());
      SCOPED_TRACE(path + " byte " + std::to_string(at) +
                   " STRATA_TEST_SEED=" + std::to_string(seed_));
      const auto disk = copy(*base);
      tests::flip_in_file(*disk, path, at, static_cast<unsigned>(random_.below(8)));
      sweep.count(tests::file_differs(*disk, *base, path));
      tests::ReplicaFixture fixture({disk.get()}, 1);
      const Status started = fixture.start();
      ASSERT_TRUE(started.ok()) << started.error().to_string();
      if (unreadable(fixture) == 0) continue;
      fixture.stop();
      ASSERT_TRUE(fixture.start().ok());
      EXPECT_EQ(unreadable(fixture), 0u);
    }
  }
}

TEST_F(OnlyDrive, with_more_damage_is_refused_with_advice_and_can_be_put_right) {
  const auto disk = after_a_kill();
  const std::string segment = tests::paths_with(*disk, kIndex, ".seg").at(0);
  const ByteVector whole = io::read_file(*disk, segment, kGiB).value();
  const size_t last = as_text(Bytes(whole)).find("no later record");
  tests::zero_in_file(*disk, segment, last - 1'000, 200);
  tests::ReplicaFixture fixture({disk.get()}, 1);
  const Status started = fixture.start();
  ASSERT_FALSE(started.ok());
  EXPECT_NE(started.error().message.find("strata drive salvage /d0"), std::string::npos);
  ASSERT_TRUE(io::write_file_atomic(*disk, segment, whole).ok());
  ASSERT_TRUE(fixture.start().ok());
  EXPECT_EQ(unreadable(fixture), 0u);
  EXPECT_FALSE(drive::is_index_damaged(*disk, "/d0"));
}

TEST_F(OnlyDrive, verify_finds_a_damaged_record_that_a_start_needs_and_a_scrub_mends_it) {
  const auto disk = after_a_kill();
  tests::ReplicaFixture fixture({disk.get()}, 1);
  ASSERT_TRUE(fixture.start().ok());
  ASSERT_TRUE(fixture.put("new", "in a record only").ok());
  ASSERT_TRUE(fixture.put("so that its block is not written again", std::string(5'000, 'p')).ok());
  const auto damaged = [&] {
    return fixture.store().inspector().damaged_drives([] { return true; }).value().size();
  };
  EXPECT_EQ(damaged(), 0u);
  const std::string segment = tests::paths_with(*disk, kIndex, ".seg").at(0);
  const ByteVector whole = io::read_file(*disk, segment, kGiB).value();
  tests::zero_in_file(*disk, segment, as_text(Bytes(whole)).find("in a record only"), 8);
  EXPECT_EQ(damaged(), 1u);
  EXPECT_TRUE(scrub_finds_something(fixture));
  EXPECT_EQ(damaged(), 0u);
  const auto killed = copy(*disk);
  tests::ReplicaFixture later({killed.get()}, 1);
  ASSERT_TRUE(later.start().ok());
  EXPECT_EQ(later.get("new").value().value().value, "in a record only");
}

}  // namespace
}  // namespace strata::store::local
