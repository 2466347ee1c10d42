#include "common/runtime/io/cached_pages.h"

#include <gtest/gtest.h>

#include <deque>
#include <fstream>

#include "common/runtime/io/posix_file_system.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/temp_folder.h"

namespace strata::io {
namespace {

constexpr size_t kFileBytes = 64 * kKiB;

// A copy of the piece; nothing if it is not shown.
std::optional<ByteVector> shown(CachedPages& pages, uint64_t offset, size_t length) {
  std::optional<ByteVector> copy;
  const Result<bool> seen = pages.inspect(offset, length, [&](Bytes piece) {
    copy.emplace(piece.begin(), piece.end());
    return true;
  });
  EXPECT_EQ(seen.value(), copy.has_value());
  return copy;
}

class CachedPagesTest : public ::testing::Test {
 protected:
  CachedPagesTest() {
    for (size_t i = 0; i < kFileBytes; ++i) content_.push_back(static_cast<std::byte>(i / 3));
    file_ = files_.open(folder_ / "file", {.write = true, .create = true}).value();
    EXPECT_TRUE(file_->write_at(0, content_).ok());
  }
  [[nodiscard]] ByteVector part(uint64_t offset, size_t length) const {
    const Bytes bytes = Bytes(content_).subspan(offset, length);
    return {bytes.begin(), bytes.end()};
  }
  [[nodiscard]] size_t mappings() const {
    std::ifstream maps("/proc/self/maps");
    size_t count = 0;
    for (std::string line; std::getline(maps, line);) {
      if (line.ends_with(folder_ / "file")) ++count;
    }
    return count;
  }
  strata::testing::TempFolder folder_;
  PosixFileSystem files_;
  std::unique_ptr<File> file_;
  ByteVector content_;
};

TEST_F(CachedPagesTest, show_what_was_just_written_in_any_order) {
  CachedPages pages(*file_, kFileBytes / 2);
  for (const uint64_t offset : {5000U, 9000U, 1U, 30'000U, 55'000U, 0U}) {
    EXPECT_EQ(shown(pages, offset, 10'000), part(offset, 10'000)) << offset;
  }
}

TEST_F(CachedPagesTest, are_not_given_past_the_end) {
  CachedPages pages(*file_, 20 * kFileBytes);
  EXPECT_TRUE(shown(pages, 0, 1));
  EXPECT_FALSE(shown(pages, kFileBytes - 4 * kKiB, 8 * kKiB));
  EXPECT_FALSE(shown(pages, 10 * kFileBytes, 1));
}

TEST_F(CachedPagesTest, are_not_given_of_a_file_without_a_descriptor) {
  MemoryFileSystem memory;
  auto file = memory.open("/file", {.write = true, .create = true}).value();
  ASSERT_TRUE(file->write_at(0, content_).ok());
  CachedPages pages(*file, kFileBytes);
  EXPECT_FALSE(shown(pages, 0, 4 * kKiB));
}

TEST_F(CachedPagesTest, read_as_zeros_where_the_file_was_cut_meanwhile_and_only_that_once) {
  CachedPages pages(*file_, 2 * kFileBytes);
  ByteVector expected = part(0, 16 * kKiB);
  expected.resize(kFileBytes);
  const CachedPages::Visitor cut = [&](Bytes piece) {
    return file_->truncate(16 * kKiB).ok() && std::ranges::equal(piece, expected);
  };
  EXPECT_TRUE(pages.inspect(0, kFileBytes, cut).value());
  ASSERT_TRUE(file_->write_at(0, content_).ok());
  EXPECT_EQ(shown(pages, 0, kFileBytes), content_);
}

TEST_F(CachedPagesTest, stay_mapped_for_a_few_readers_and_serve_all) {
  for (int round = 0; round < 2; ++round) {
    std::deque<CachedPages> readers;
    for (size_t i = 0; i < 3 * CachedPages::kWindowsMax; ++i) {
      EXPECT_EQ(shown(readers.emplace_back(*file_, 2 * kFileBytes), 100, 200), part(100, 200));
    }
    EXPECT_EQ(mappings(), CachedPages::kWindowsMax);
    readers.clear();
    EXPECT_EQ(mappings(), 0U);
  }
}

}  // namespace
}  // namespace strata::io
