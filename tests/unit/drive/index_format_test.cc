// The format that an index is written in, and what a start does with a newer one.
#include <gtest/gtest.h>

#include <array>

#include "common/base/digest/crc32c.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/replica_fixture.h"

namespace strata::drive {
namespace {

class IndexFormat : public ::testing::Test {
 protected:
  static constexpr uint64_t kVersionFromEnd = 12;

  void SetUp() override {
    for (int starts = 0; starts < 2; ++starts) {  // the second one writes table files
      ASSERT_TRUE(fixture_.start().ok());
      ASSERT_TRUE(fixture_.put("a", "1").ok());
      fixture_.stop();
    }
  }
  std::vector<std::unique_ptr<io::File>> files_with(std::string_view part) {
    std::vector<std::unique_ptr<io::File>> found;
    const std::vector<std::string> names = disk_.list("/d1/index").value();
    for (const std::string& name : names) {
      if (name.find(part) == std::string::npos) continue;
      found.push_back(disk_.open("/d1/index/" + name, {.write = true}).value());
    }
    return found;
  }
  static void set_version_99(io::File& table) {
    const std::array version = {std::byte{99}};
    ASSERT_TRUE(table.write_at(table.size().value() - kVersionFromEnd, version).ok());
  }
  // A record of a log or manifest, of one byte and with a good checksum.
  static std::array<std::byte, 8> record(uint8_t type, uint8_t content) {
    std::array<std::byte, 8> bytes{};
    bytes[4] = std::byte{1};
    bytes[6] = std::byte{type};
    bytes[7] = std::byte{content};
    const uint32_t sum = digest::crc32c(Bytes(bytes).last(2));
    store_little<uint32_t>(bytes.data(), ((sum >> 15) | (sum << 17)) + 0xa282ead8);
    return bytes;
  }
  void expect_refused_as_newer() {
    const std::vector<std::string> before = disk_.list("/d1/index").value();
    const Status started = fixture_.start();
    ASSERT_FALSE(started.ok());
    EXPECT_EQ(started.error().code, Code::kUnsupported);
    EXPECT_NE(started.error().message.find("newer format"), std::string::npos);
    EXPECT_EQ(started.error().message.find("accept-loss"), std::string::npos);
    EXPECT_FALSE(is_index_damaged(disk_, "/d1"));
    EXPECT_EQ(disk_.list("/d1/index").value(), before);
  }

  io::MemoryFileSystem disk_;
  tests::ReplicaFixture fixture_{{&disk_, &disk_, &disk_}, 3};
};

TEST_F(IndexFormat, has_tables_of_version_5) {
  const auto tables = files_with(".sst");
  ASSERT_FALSE(tables.empty());
  std::array<std::byte, 4> version{};
  ASSERT_TRUE(tables[0]->read_at(tables[0]->size().value() - kVersionFromEnd, version).ok());
  EXPECT_EQ(load_little<uint32_t>(version.data()), 5u);
}

TEST_F(IndexFormat, has_no_file_of_options) {
  EXPECT_FALSE(files_with("MANIFEST").empty());
  EXPECT_TRUE(files_with("OPTIONS").empty());
}

TEST_F(IndexFormat, may_have_an_earlier_releases_file_of_options) {
  ASSERT_TRUE(io::write_file_atomic(disk_, "/d1/index/OPTIONS-000007", as_bytes("[Version]")).ok());
  ASSERT_TRUE(fixture_.start().ok());
  const store::DriveStatus drive = fixture_.store().status().drives.at(1);
  EXPECT_TRUE(drive.in_service) << drive.state;
  EXPECT_EQ(files_with("OPTIONS").size(), 1u);  // the index was not rebuilt
}

TEST_F(IndexFormat, newer_tables_are_not_damage) {
  for (const auto& table : files_with(".sst")) set_version_99(*table);
  expect_refused_as_newer();
}

TEST_F(IndexFormat, a_newer_manifest_is_not_damage) {
  for (const auto& manifest : files_with("MANIFEST")) {
    ASSERT_TRUE(manifest->write_at(manifest->size().value(), record(1, 99)).ok());
  }
  expect_refused_as_newer();
}

TEST_F(IndexFormat, a_newer_log_is_not_damage) {
  for (const auto& log : files_with(".log")) ASSERT_TRUE(log->write_at(0, record(130, 0)).ok());
  expect_refused_as_newer();
}

TEST_F(IndexFormat, one_damaged_version_is_not_a_newer_format) {
  set_version_99(*files_with(".sst").at(0));
  ASSERT_TRUE(fixture_.start().ok());
  EXPECT_EQ(fixture_.get("a").value()->value, "1");
}

}  // namespace
}  // namespace strata::drive
