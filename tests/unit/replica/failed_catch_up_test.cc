// A start that fails while it catches drives up must leave none that seems newer than it is.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <deque>

#include "objstore/store/local/drive/committer.h"
#include "tests/disk/faulty_file_system.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/index_access.h"
#include "tests/support/replica_fixture.h"

namespace strata::store::local {
namespace {

class FailingDrives {
 public:
  using Numbers = std::vector<size_t>;

  FailingDrives(size_t drives, uint32_t replicas)
      : fixture(std::vector<io::FileSystem*>(drives), replicas), memory_(drives) {
    for (io::MemoryFileSystem& disk : memory_) faulty_.emplace_back(disk);
  }
  ~FailingDrives() { fixture.stop(); }

  void fail_log_writes(size_t number, uint64_t skip) {
    const fault::FaultRule rule{
        .operation = fault::Operation::kWrite, .path_contains = ".seg", .skip = skip};
    EXPECT_TRUE(faulty_[number].set_plan({.rules = {rule}}).ok());
  }
  // The first of the failing drives makes `skip` writes before it fails, the others none.
  bool starts(const Numbers& present, const Numbers& failing = {}, uint64_t skip = 0) {
    stop();
    std::ranges::fill(fixture.disks(), nullptr);
    for (const size_t i : present) fixture.disks()[i] = &faulty_[i];
    for (const size_t i : failing) fail_log_writes(i, i == failing.front() ? skip : 0);
    return fixture.start().ok();
  }
  bool serves(const std::string& key) { return fixture.get(key).value().has_value(); }
  // As after a long time: a drive that has missed a change can only be compared in full.
  void trim_log(size_t number) {
    stop();
    const auto seed = drive::RecordSeed::of_cluster(
        drive::read_identity(memory_[number], folder(number))->cluster);
    tests::with_index(memory_[number], folder(number), [&](drive::Index& index) {
      const uint64_t last =
          *drive::decode_log_key(tests::keys_of(index, drive::Table::kLog).back());
      drive::Batch batch = index.batch();
      batch.put(drive::Table::kMeta, drive::kLogStartName,
                drive::encode_number(seed, drive::kLogStartName, last - 1));
      index.write(batch, true).value();
    });
  }
  std::vector<std::string> rows_of(size_t number) {
    stop();
    std::vector<std::string> keys;
    tests::with_index(memory_[number], folder(number), [&](drive::Index& index) {
      keys = tests::keys_of(index, drive::Table::kRows);
    });
    return keys;
  }

  tests::ReplicaFixture fixture;

 private:
  static std::string folder(size_t number) { return "/d" + std::to_string(number); }
  void stop() {
    fixture.stop();
    for (fault::FaultyFileSystem& disk : faulty_) disk.clear_plan();
  }

  std::deque<io::MemoryFileSystem> memory_;
  std::deque<fault::FaultyFileSystem> faulty_;
};

TEST(FailedCatchUp, two_full_comparisons_put_no_drive_ahead_of_three_that_served_later) {
  FailingDrives set(5, 5);
  ASSERT_TRUE(set.starts({0, 1, 2, 3, 4}));
  ASSERT_TRUE(set.starts({1, 2, 3, 4}));
  set.trim_log(1);
  ASSERT_FALSE(set.starts({0, 1, 2}, {1, 2}));
  ASSERT_FALSE(set.starts({0, 1, 2}, {0, 2}));

  ASSERT_TRUE(set.starts({2, 3, 4}));
  ASSERT_TRUE(set.fixture.put("acknowledged", "value").ok());
  ASSERT_TRUE(set.starts({0, 1, 2, 3, 4}));
  EXPECT_TRUE(set.serves("acknowledged"));
}

TEST(FailedCatchUp, two_full_comparisons_lose_nothing_of_three_copies) {
  for (const size_t second : {size_t{1}, size_t{2}}) {
    for (size_t away = 0; away < 3; ++away) {
      SCOPED_TRACE(::testing::Message() << second << ", then without " << away);
      FailingDrives set(3, 3);
      ASSERT_TRUE(set.starts({0, 1, 2}));
      ASSERT_TRUE(set.starts({1, 2}));
      set.trim_log(1);
      ASSERT_FALSE(set.starts({0, 1}, {1}));
      ASSERT_FALSE(set.starts({0, second}, {0}));

      ASSERT_TRUE(set.starts({(away + 1) % 3, (away + 2) % 3}));
      ASSERT_TRUE(set.fixture.put("acknowledged", "value").ok());
      ASSERT_TRUE(set.starts({0, 1, 2}));
      EXPECT_TRUE(set.serves("acknowledged"));
    }
  }
}

TEST(FailedCatchUp, a_drive_compared_in_full_gets_a_change_that_only_an_absent_one_had) {
  for (uint64_t skip = 0; skip < 6; ++skip) {
    SCOPED_TRACE(skip);
    FailingDrives set(3, 3);
    ASSERT_TRUE(set.starts({0, 1, 2}));
    ASSERT_TRUE(set.starts({1, 2}));
    set.fail_log_writes(1, 0);
    ASSERT_FALSE(set.fixture.put("in doubt", "value").ok());
    set.trim_log(1);
    ASSERT_FALSE(set.starts({0, 1}, {0, 1}, skip));

    ASSERT_TRUE(set.starts({1, 2}));
    ASSERT_TRUE(set.starts({0, 1, 2}));
    ASSERT_TRUE(set.fixture.resync().ok());
    EXPECT_EQ(set.rows_of(0), std::vector<std::string>{"in doubt"});
  }
}

// Some keys are only on the drive that fails and on the absent one. The stale drive must not pass
// them by with the changes that it gets from the fourth.
TEST(FailedCatchUp, a_drive_is_not_caught_up_from_too_few_others) {
  constexpr size_t kKeys = 16;
  std::array<size_t, 4> roles{0, 1, 2, 3};
  do {
    const auto [stale, failing, absent, fourth] = roles;
    SCOPED_TRACE(::testing::PrintToString(roles));
    FailingDrives set(4, 3);
    ASSERT_TRUE(set.starts({0, 1, 2, 3}));
    ASSERT_TRUE(set.starts({failing, absent, fourth}));
    for (size_t i = 0; i < kKeys; ++i) ASSERT_TRUE(set.fixture.put(std::to_string(i), "v").ok());
    ASSERT_FALSE(set.starts({stale, failing, fourth}, {failing}));

    ASSERT_TRUE(set.starts({0, 1, 2, 3}));
    ASSERT_TRUE(set.fixture.resync().ok());
    for (size_t i = 0; i < kKeys; ++i) EXPECT_TRUE(set.serves(std::to_string(i))) << i;
    size_t copies = 0;
    for (const size_t number : roles) copies += set.rows_of(number).size();
    EXPECT_EQ(copies, 3 * kKeys);
  } while (std::ranges::next_permutation(roles).found);
}

}  // namespace
}  // namespace strata::store::local
