// What cannot be read is not taken for absent: nothing is removed or left out because of it.
#include <gtest/gtest.h>

#include "tests/disk/faulty_file_system.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/replica_fixture.h"

namespace strata::store::local {
namespace {

class UnknownIsNotAbsent : public ::testing::Test {
 protected:
  void fail_reads(const std::string& path, uint64_t skip, uint64_t times) {
    fault::FaultPlan plan;
    plan.rules.push_back({.operation = fault::Operation::kRead,
                          .path_contains = path,
                          .skip = skip,
                          .times = times});
    ASSERT_TRUE(faulty_.set_plan(std::move(plan)).ok());
  }
  // The only drive is replaced while reads of these files fail for a time.
  void replace_with_failures(const std::string& path, uint64_t skip) {
    one_.stop();  // what it holds is in files then, and in no cache
    ASSERT_TRUE(one_.start().ok());
    ASSERT_TRUE(one_.store().replace_drive("/d0", {&disk_, "/new"}).ok());
    one_.store().wait_for_merges();  // one that cannot read would take the drive out
    fail_reads(path, skip, fault::kForever);
    (void)one_.resync();
    EXPECT_GT(faulty_.injected(), 0u);
    faulty_.clear_plan();
    ASSERT_TRUE(one_.resync().ok());
  }
  void expect_blob_is_moved(size_t bytes, const std::string& path) {
    const std::string content = tests::random_text(1, bytes);
    ASSERT_TRUE(one_.start().ok());
    const BlobRef ref = one_.put_blob("a", content).value();
    replace_with_failures(path, 0);
    const auto read = one_.read_blob("a", ref);
    EXPECT_TRUE(read.ok() && *read == content);
  }

  io::MemoryFileSystem disk_;
  fault::FaultyFileSystem faulty_{disk_};
  tests::ReplicaFixture one_{{&faulty_}, 1};
  tests::ReplicaFixture three_{{&faulty_, &faulty_, &faulty_}, 3};
};

TEST_F(UnknownIsNotAbsent, a_move_waits_for_a_file_that_cannot_be_read) {
  expect_blob_is_moved(200'000, "/blobs/");
}

TEST_F(UnknownIsNotAbsent, a_move_waits_for_a_small_blob_that_cannot_be_read) {
  expect_blob_is_moved(20'000, ".seg");
}

TEST_F(UnknownIsNotAbsent, a_move_skips_no_rows_when_a_walk_fails_half_way) {
  ASSERT_TRUE(one_.start().ok());
  for (int i = 0; i < 60; ++i)
    ASSERT_TRUE(one_.put(std::to_string(i), std::string(4000, 'v')).ok());
  replace_with_failures(".sst", 4);
  EXPECT_EQ(one_.scan().value().size(), 60u);
}

TEST_F(UnknownIsNotAbsent, a_drive_without_its_index_is_left_as_it_is) {
  const std::string content = tests::random_text(2, 200'000);
  ASSERT_TRUE(one_.start().ok());
  const BlobRef ref = one_.put_blob("a", content).value();
  for (const char* const path : {"/d0/index", "/d0/index/CURRENT"}) {
    one_.stop();
    ASSERT_TRUE(disk_.rename(path, "/aside").ok());
    ASSERT_FALSE(one_.start().ok());
    ASSERT_TRUE(disk_.rename("/aside", path).ok());
    ASSERT_TRUE(one_.start().ok());
    EXPECT_EQ(one_.read_blob("a", ref).value(), content);
  }
}

TEST_F(UnknownIsNotAbsent, a_missing_index_is_rebuilt_from_other_drives) {
  ASSERT_TRUE(three_.start().ok());
  ASSERT_TRUE(three_.put_blob("a", tests::random_text(3, 200'000)).ok());
  three_.stop();
  ASSERT_TRUE(disk_.rename("/d0/index", "/aside").ok());
  ASSERT_TRUE(three_.start().ok());
  ASSERT_TRUE(three_.resync().ok());
  EXPECT_EQ(three_.store().status().drives_in_service(), 3u);
}

TEST_F(UnknownIsNotAbsent, a_drive_that_could_not_be_given_a_row_does_not_serve_without_it) {
  ASSERT_TRUE(three_.start().ok());
  three_.stop();
  three_.disks()[0] = nullptr;
  ASSERT_TRUE(three_.start().ok());
  ASSERT_TRUE(three_.put("a", "the value of the row").ok());
  three_.stop();
  ASSERT_TRUE(three_.start().ok());
  three_.stop();
  // The two table files with the row can be opened, and fail at some later read.
  std::vector<std::string> tables;
  for (const std::string folder : {"/d1/index/", "/d2/index/"}) {
    const std::vector<std::string> names = disk_.list(folder).value();
    for (const std::string& name : names) {
      const ByteVector bytes = io::read_file(disk_, folder + name, kGiB).value();
      if (as_text(bytes).find("the value of") != std::string::npos) tables.push_back(folder + name);
    }
  }
  for (uint64_t skip = 1; skip < 12; ++skip) {
    SeededRandom random(skip);
    const auto copy = disk_.crash_copy(random, {.survival = io::Survival::kEverything});
    fault::FaultyFileSystem faulty(*copy);
    fault::FaultPlan plan;
    for (const std::string& table : tables) {
      plan.rules.push_back(
          {.operation = fault::Operation::kRead, .path_contains = table, .skip = skip});
    }
    ASSERT_TRUE(faulty.set_plan(std::move(plan)).ok());
    tests::ReplicaFixture again({&faulty, &faulty, &faulty}, 3);
    if (!again.start().ok()) continue;
    faulty.clear_plan();
    EXPECT_TRUE(again.get("a").value().has_value()) << skip;
  }
}

TEST_F(UnknownIsNotAbsent, an_identity_that_cannot_be_read_is_not_missing) {
  ASSERT_TRUE(one_.start().ok());
  one_.stop();
  ASSERT_TRUE(disk_.remove_file("/d0/identity").ok());
  fail_reads("identity", 0, 1);
  EXPECT_EQ(drive::read_identity(faulty_, "/d0").error().code, Code::kIo);
}

}  // namespace
}  // namespace strata::store::local
