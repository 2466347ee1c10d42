// A power cut can tear the last record of RocksDB's manifest. The index opens all the same, unless
// the bad record may be damage.
#include <algorithm>
#include <bit>
#include <iterator>

#include "objstore/store/local/drive/log_fragment.h"
#include "objstore/store/local/drive/log_head.h"
#include "objstore/store/local/drive/manifest_check.h"
#include "tests/unit/drive/index_fixture.h"

namespace strata::drive {
namespace {

// An index with one row, stopped, whose manifest gets a tail.
class TornManifest : public IndexFixture {
 protected:
  static constexpr size_t kSector = 512;

  void SetUp() override {
    IndexFixture::SetUp();
    put(Table::kRows, "row", "kept");
    stop();
    whole_ = tests::folder_content(disk_, kFolder);
    manifest_ = tests::paths_with(disk_, kFolder, kManifestPrefix).at(0);
    flushed_ = whole_.at(manifest_).size();
  }
  // With its header, and a checksum that is right.
  static ByteVector fragment(FragmentType type, size_t bytes) {
    ByteVector made(bytes, std::byte{'r'});
    store_little(made.data() + kFragmentLengthAt,
                 static_cast<uint16_t>(bytes - kFragmentHeaderBytes));
    made[kFragmentTypeAt] = static_cast<std::byte>(type);
    store_little(made.data(),
                 std::rotr(digest::crc32c(Bytes(made).subspan(kFragmentTypeAt)), 15) + 0xa282ead8);
    return made;
  }
  // lost: a bit for each sector of the tail that was not written.
  void append(ByteVector tail, unsigned lost) {
    index_.reset();
    tests::restore_folder(disk_, kFolder, whole_);
    for (size_t at = 0; at < tail.size(); ++at) {
      const size_t sector = (flushed_ % kSector + at) / kSector;
      if (sector < 4 && (lost >> sector & 1) != 0) tail[at] = std::byte{0};
    }
    ASSERT_TRUE(disk_.open(manifest_, {.write = true}).value()->write_at(flushed_, tail).ok());
  }
  [[nodiscard]] ByteVector record_of_four_sectors() const {
    return fragment(FragmentType::kFull, 3 * kSector + 100 - flushed_ % kSector);
  }
  // The first part of a record, which fills the block, and then a fragment of that type.
  [[nodiscard]] ByteVector two_blocks(FragmentType second) const {
    ByteVector tail = fragment(FragmentType::kFirst, kLogBlockBytes - flushed_);
    std::ranges::copy(fragment(second, 100), std::back_inserter(tail));
    return tail;
  }
  void expect_whole() {
    EXPECT_TRUE(Index::open_to_read(disk_, kFolder, *cache_).ok());
    EXPECT_TRUE(Index::outline(disk_, kFolder).ok());
    for (int life = 0; life < 2; ++life) {
      ASSERT_TRUE(open().ok());
      EXPECT_EQ(get(Table::kRows, "row"), "kept");
    }
  }

  tests::FolderContent whole_;
  std::string manifest_;
  size_t flushed_ = 0;
};

TEST_F(TornManifest, ends_in_front_of_the_torn_record) {
  for (const ByteVector& record : {record_of_four_sectors(), two_blocks(FragmentType::kLast)}) {
    for (unsigned lost = 1; lost < 16; ++lost) {
      SCOPED_TRACE(fmt::format("{} bytes, lost {}", record.size(), lost));
      append(record, lost);
      expect_whole();
    }
  }
}

TEST_F(TornManifest, is_not_one_whose_sectors_are_all_there) {
  ByteVector record = record_of_four_sectors();
  record.back() = std::byte{'x'};
  append(record, 0);
  expect_damaged();
}

TEST_F(TornManifest, is_not_one_in_which_another_record_follows) {
  for (const FragmentType type : {FragmentType::kFull, FragmentType::kFirst}) {
    append(two_blocks(type), 2);
    expect_damaged();
  }
}

TEST_F(TornManifest, is_refused_without_a_head) {
  const auto expect_refused = [this](const ByteVector& record, unsigned lost) {
    append(record, lost);
    ASSERT_TRUE(disk_.remove_file(io::join_path(kFolder, kLogHeadName)).ok());
    expect_damaged();
  };
  expect_refused(record_of_four_sectors(), 2);
  for (const unsigned lost : {1u, 2u, 3u}) expect_refused(two_blocks(FragmentType::kLast), lost);
}

TEST_F(TornManifest, is_refused_when_the_head_can_be_read_only_after_it_was_given_up) {
  append(record_of_four_sectors(), 2);
  const fault::FaultRule rule{.operation = fault::Operation::kRead,
                              .path_contains = io::join_path(kFolder, kLogHeadName),
                              .times = 2};
  ASSERT_TRUE(faulty_.set_plan({.rules = {rule}}).ok());
  expect_damaged();
  expect_whole();
}

}  // namespace
}  // namespace strata::drive
