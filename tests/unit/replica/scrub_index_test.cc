// The scrub's last part: files of the index that no lookup may ever read, and the drive's identity.
#include "objstore/store/local/drive/identity.h"
#include "tests/support/format1_index.h"
#include "tests/unit/replica/scrub_fixture.h"

namespace strata::store::local {
namespace {

constexpr size_t kKeys = 40;

class ScrubIndex : public ScrubTest {
 protected:
  void SetUp() override {
    ScrubTest::SetUp();
    for (size_t i = 0; i < kKeys; ++i) {
      ASSERT_TRUE(fixture_.put_blob("key" + std::to_string(i), std::string(2'000, 'x')).ok());
    }
    fixture_.stop();
    for (size_t i = 0; i < kDrives; ++i) {
      tests::with_index(disks_[i], folder(i), tests::merge_tables);
    }
    ASSERT_TRUE(fixture_.start().ok());
  }
  std::vector<std::string> index_files(size_t drive, const std::string& suffix) {
    std::vector<std::string> found;
    const auto names = disks_[drive].list(folder(drive) + "/index").value();
    for (const std::string& name : names) {
      if (name.ends_with(suffix)) found.push_back(folder(drive) + "/index/" + name);
    }
    return found;
  }
  void flip(size_t drive, const std::string& path, uint64_t at) {
    auto file = disks_[drive].open(path, {.write = true}).value();
    std::array<std::byte, 1> one{};
    ASSERT_EQ(file->read_at(at, one).value(), 1u);
    one[0] ^= std::byte{4};
    ASSERT_TRUE(file->write_at(at, one).ok());
  }
};

TEST_F(ScrubIndex, files_that_are_well_are_counted_and_nothing_is_found) {
  pass();
  EXPECT_EQ(counts().findings(), 0u);
  EXPECT_GE(counts().index_files, kDrives * index_files(0, ".sst").size());
}

TEST_F(ScrubIndex, a_damaged_file_is_found_and_the_next_start_makes_the_index_anew) {
  // The last byte of a file is read by nobody who has the file open.
  const std::string path = index_files(1, ".sst").front();
  flip(1, path, disks_[1].info(path).value().size_bytes - 1);
  flip(1, path, disks_[1].info(path).value().size_bytes - 2);  // one bit alone would be corrected
  pass();
  EXPECT_EQ(counts().index, 1u);
  EXPECT_GE(fixture_.store().status().corrupt_found, 1u);
  EXPECT_TRUE(drive::is_index_damaged(disks_[1], folder(1)));
  fixture_.stop();
  ASSERT_TRUE(fixture_.start().ok());
  ASSERT_TRUE(fixture_.resync().ok());
  EXPECT_TRUE(fixture_.store().status().drives[1].in_service);
  pass();
  EXPECT_EQ(counts().findings(), 0u);
}

TEST_F(ScrubIndex, a_damaged_value_file_of_format_1_is_found) {
  fixture_.stop();
  tests::rewrite_as_format1(disks_[2], folder(2), 0);
  ASSERT_TRUE(fixture_.start().ok());
  flip(2, index_files(2, ".blob").at(0), 3);
  pass();
  EXPECT_EQ(counts().index, 1u);
}

TEST_F(ScrubIndex, a_value_that_is_bad_on_the_medium_is_found_though_memory_has_it) {
  ASSERT_TRUE(fixture_.put_blob("new", std::string(2'000, 'n')).ok());
  ASSERT_TRUE(fixture_.put_blob("next block", std::string(5'000, 'x')).ok());
  const std::string path = index_files(1, ".seg").at(0);
  flip(1, path, as_text(Bytes(content(1, path))).rfind(std::string(100, 'n')));
  pass();
  EXPECT_EQ(counts().bad, 1u);
  pass();
  EXPECT_EQ(counts().findings(), 1u) << "it was repaired, and is not found again";
}

TEST_F(ScrubIndex, a_damaged_identity_is_written_anew) {
  const std::string path = folder(0) + "/" + std::string(drive::kIdentityName);
  const ByteVector before = content(0, path);
  flip(0, path, 20);
  pass();
  EXPECT_EQ(counts().bad, 1u);
  EXPECT_EQ(content(0, path), before);
  EXPECT_EQ(fixture_.store().status().corrupt_found, 1u);
  EXPECT_EQ(fixture_.store().status().corrupt_healed, 1u);
}

TEST_F(ScrubIndex, a_start_repairs_a_damaged_identity_and_says_so) {
  const std::string path = folder(0) + "/" + std::string(drive::kIdentityName);
  const auto before = drive::parse_identity(as_text(content(0, path))).value().members;
  fixture_.stop();
  flip(0, path, 20);
  ASSERT_TRUE(fixture_.start().ok());
  EXPECT_TRUE(fixture_.store().status().drives[0].in_service);
  EXPECT_EQ(fixture_.store().status().corrupt_found, 1u);
  EXPECT_EQ(fixture_.store().status().corrupt_healed, 1u);
  EXPECT_EQ(drive::parse_identity(as_text(content(0, path))).value().members, before);
  EXPECT_EQ(content(0, path), content(0, path + ".copy"));
}

}  // namespace
}  // namespace strata::store::local
