// What must not keep a store from starting, and what starts that failed must not leave behind.
#include <gtest/gtest.h>

#include <array>
#include <functional>

#include "tests/disk/faulty_file_system.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/index_access.h"
#include "tests/support/replica_fixture.h"

namespace strata::store::local {
namespace {

TEST(FailedStart, does_not_put_a_stale_drive_ahead_of_those_that_served_without_it) {
  for (uint64_t skip = 0; skip < 20; ++skip) {
    SCOPED_TRACE(skip);
    io::MemoryFileSystem first;
    io::MemoryFileSystem second;
    io::MemoryFileSystem third;
    fault::FaultyFileSystem failing(second);
    tests::ReplicaFixture fixture({&first, &second, &third}, 3);
    ASSERT_TRUE(fixture.start().ok());
    fixture.stop();

    // The second drive fails: in one start at its first write, in the next at each write in turn.
    fixture.disks() = {&first, &failing, nullptr};
    const auto starts_with_writes = [&](uint64_t good) {
      const fault::FaultRule rule{
          .operation = fault::Operation::kWrite, .path_contains = ".seg", .skip = good};
      EXPECT_TRUE(failing.set_plan({.rules = {rule}}).ok());
      return fixture.start().ok();
    };
    ASSERT_FALSE(starts_with_writes(0));
    if (starts_with_writes(skip)) return;

    fixture.disks() = {nullptr, &second, &third};
    ASSERT_TRUE(fixture.start().ok());
    ASSERT_TRUE(fixture.put("acknowledged", "value").ok());
    fixture.stop();

    fixture.disks() = {&first, &second, &third};
    ASSERT_TRUE(fixture.start().ok());
    const auto row = fixture.get("acknowledged");
    ASSERT_TRUE(row.ok());
    EXPECT_TRUE(row->has_value());
  }
  FAIL() << "no start succeeded";
}

// A change has reached the third drive alone. A start without that drive fails, and one without the
// first drive serves the change. Which drive is the first is up to the test.
class AfterAFailedStart : public ::testing::TestWithParam<size_t> {
 protected:
  struct Drives {
    Drives() : fixture({faulty.data(), &faulty[1], &faulty[2]}, 3) {}
    void fail_log_writes(size_t disk, uint64_t skip) {
      const fault::FaultRule rule{
          .operation = fault::Operation::kWrite, .path_contains = ".seg", .skip = skip};
      EXPECT_TRUE(faulty[disk].set_plan({.rules = {rule}}).ok());
    }
    void stop() {
      fixture.stop();
      for (fault::FaultyFileSystem& disk : faulty) disk.clear_plan();
    }
    bool start_without(size_t away) {
      for (size_t i = 0; i < faulty.size(); ++i) {
        fixture.disks()[i] = i == away ? nullptr : &faulty[i];
      }
      return fixture.start().ok();
    }
    bool serves(const std::string& key) { return fixture.get(key).value().has_value(); }
    void leave_in_doubt_on(size_t disk) {
      ASSERT_TRUE(fixture.start().ok());
      fail_log_writes((disk + 1) % 3, 0);
      fail_log_writes((disk + 2) % 3, 0);
      ASSERT_FALSE(fixture.put("in doubt", "value").ok());
      stop();
    }
    bool fails_to_start(size_t away, size_t failing, uint64_t skip) {
      fail_log_writes(failing, skip);
      const bool started = start_without(away);
      stop();
      return !started;
    }
    size_t drives_with_rows() {
      size_t count = 0;
      for (size_t i = 0; i < memory.size(); ++i) {
        tests::with_index(memory[i], "/d" + std::to_string(i), [&](drive::Index& index) {
          count += tests::keys_of(index, drive::Table::kRows).empty() ? 0 : 1;
        });
      }
      return count;
    }

    std::array<io::MemoryFileSystem, 3> memory;
    std::array<fault::FaultyFileSystem, 3> faulty{fault::FaultyFileSystem(memory[0]),
                                                  fault::FaultyFileSystem(memory[1]),
                                                  fault::FaultyFileSystem(memory[2])};
    tests::ReplicaFixture fixture;
  };

  // `bring_back` runs while the store serves without the first drive.
  void check(const std::function<void(Drives&, size_t)>& bring_back) {
    const size_t first = GetParam();
    const size_t second = (first + 1) % 3;
    const size_t third = (first + 2) % 3;
    for (uint64_t skip = 0; skip < 20; ++skip) {
      SCOPED_TRACE(skip);
      Drives set;
      ASSERT_NO_FATAL_FAILURE(set.leave_in_doubt_on(third));
      if (!set.fails_to_start(third, second, skip)) return;

      ASSERT_TRUE(set.start_without(first));
      const bool served = set.serves("in doubt");
      bring_back(set, first);
      EXPECT_EQ(set.serves("in doubt"), served);
    }
    FAIL() << "no start succeeded";
  }

  // The start without the first drive fails too, and the one after it is made without `away`.
  void check_two_failures(size_t away) {
    const size_t first = GetParam();
    const size_t second = (first + 1) % 3;
    const size_t third = (first + 2) % 3;
    for (uint64_t skip = 0; skip < 20; ++skip) {
      for (uint64_t next_skip = 0;; ++next_skip) {
        SCOPED_TRACE(::testing::Message() << skip << " writes, then " << next_skip);
        ASSERT_LT(next_skip, 20U);
        Drives set;
        ASSERT_NO_FATAL_FAILURE(set.leave_in_doubt_on(third));
        if (!set.fails_to_start(third, second, skip)) return;
        if (!set.fails_to_start(first, third, next_skip)) break;

        ASSERT_TRUE(set.start_without(away));
        const bool served = set.serves("in doubt");
        set.stop();
        ASSERT_TRUE(set.start_without(kNoDrive));
        set.stop();
        EXPECT_EQ(set.drives_with_rows(), served ? 3U : 0U);
      }
    }
    FAIL() << "no start succeeded";
  }

  static constexpr size_t kNoDrive = 3;
};

TEST_P(AfterAFailedStart, and_another_all_drives_agree) {
  check_two_failures(kNoDrive);
}

TEST_P(AfterAFailedStart, and_another_a_drive_that_is_back_later_agrees_with_the_others) {
  check_two_failures((GetParam() + 1) % 3);
}

TEST_P(AfterAFailedStart, a_drive_that_is_back_at_a_start_agrees_with_the_others) {
  check([](Drives& set, size_t first) {
    set.stop();
    set.fixture.disks()[first] = &set.faulty[first];
    ASSERT_TRUE(set.fixture.start().ok());
  });
}

TEST_P(AfterAFailedStart, a_drive_that_returns_agrees_with_the_others) {
  check([](Drives& set, size_t first) {
    const std::string path = "/d" + std::to_string(first);
    ASSERT_TRUE(set.fixture.store().return_drive({&set.faulty[first], path}).ok());
    ASSERT_TRUE(set.fixture.resync().ok());
  });
}

INSTANTIATE_TEST_SUITE_P(EachDrive, AfterAFailedStart, ::testing::Range<size_t>(0, 3));

// Such as the file that a file manager leaves in each folder that it shows.
TEST(FailedStart, is_not_caused_by_a_foreign_file_among_the_blob_folders) {
  io::MemoryFileSystem disk;
  tests::ReplicaFixture fixture({&disk}, 1);
  ASSERT_TRUE(fixture.start().ok());
  const std::string content = tests::random_text(1, 200'000);
  const auto blob = fixture.put_blob("key", content);
  ASSERT_TRUE(blob.ok());
  fixture.stop();
  ASSERT_TRUE(io::write_file_atomic(disk, "/d0/blobs/.DS_Store", {}).ok());

  const Status started = fixture.start();
  ASSERT_TRUE(started.ok()) << started.error().to_string();
  EXPECT_EQ(fixture.read_blob("key", *blob).value(), content);
  EXPECT_TRUE(disk.info("/d0/blobs/.DS_Store").ok());
}

}  // namespace
}  // namespace strata::store::local
