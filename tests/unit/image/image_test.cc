// Disk images of every format: written, read in any order, damaged.
#include <gtest/gtest.h>

#include <random>

#include "blockdev/device/image/disk_image.h"
#include "tests/support/memory_image.h"

namespace strata::image {
namespace {

using testing::MemoryContent;
using testing::MemoryImage;

constexpr uint64_t kDisk = 40 * kMiB + 4096;

// Some stretches that can be packed, some that cannot, and zeroes around them.
ByteVector some_disk() {
  std::mt19937_64 random(1);
  ByteVector out(kDisk);
  const auto fill = [&](uint64_t from, uint64_t length, bool noise) {
    for (uint64_t i = from; i < from + length; ++i) {
      out[i] = static_cast<std::byte>(noise ? random() : i / 1000 + 1);
    }
  };
  fill(0, 600'000, true);
  fill(3 * kMiB - 512, 1024, false);
  fill(34 * kMiB, 2 * kMiB, false);
  fill(kDisk - 5000, 5000, true);
  return out;
}

ByteVector written(Format format, const ByteVector& disk, uint64_t seed = 1) {
  SeededRandom random(seed);
  MemoryContent content(disk);
  const auto writer = write_image(format, content, random);
  EXPECT_TRUE(writer.ok());
  ByteVector out;
  for (;;) {
    const auto piece = (*writer)->next();
    EXPECT_TRUE(piece.ok());
    if (piece->empty()) break;
    out.insert(out.end(), piece->begin(), piece->end());
  }
  if ((*writer)->size_bytes()) {
    EXPECT_EQ(out.size(), *(*writer)->size_bytes());
  }
  return out;
}

class Images : public ::testing::TestWithParam<Format> {};

TEST_P(Images, give_back_the_disk_that_they_were_made_of) {
  const ByteVector disk = some_disk();
  MemoryImage file(written(GetParam(), disk));
  if (GetParam() != Format::kRaw) {
    EXPECT_LT(file.size_bytes(), disk.size() / 2);
  }
  const auto opened = open_image(GetParam(), file);
  ASSERT_TRUE(opened.ok()) << opened.error().message;
  ASSERT_EQ((*opened)->disk_bytes(), disk.size());
  // Pieces, and parts across the borders of everything inside.
  std::mt19937_64 random(2);
  for (int i = 0; i < 100; ++i) {
    const uint64_t offset = round_down(random() % (kDisk - 8192), kSectorBytes);
    const uint64_t length =
        std::min(kDisk - offset, round_up(1 + random() % kPieceBytes, kSectorBytes));
    const ByteVector before(length, std::byte{0x5a});
    ByteVector got = before;
    const auto any = (*opened)->read(offset, got);
    ASSERT_TRUE(any.ok()) << any.error().message;
    if (!*any) {
      ASSERT_EQ(got, before) << offset;
      got.assign(length, std::byte{0});
    }
    ASSERT_TRUE(std::ranges::equal(got, Bytes(disk).subspan(offset, length))) << offset;
  }
}

TEST_P(Images, that_are_cut_or_damaged_end_in_an_error_or_in_bytes) {
  const ByteVector whole = written(GetParam(), some_disk());
  std::mt19937_64 random(3);
  for (int i = 0; i < 30; ++i) {
    ByteVector bytes = whole;
    bytes[random() % std::min<size_t>(bytes.size(), 4096)] ^= std::byte{0x41};
    if (i % 2 == 0) bytes.resize(random() % bytes.size());
    MemoryImage file(std::move(bytes));
    const auto opened = open_image(GetParam(), file);
    if (!opened.ok()) continue;
    ByteVector got(kPieceBytes);
    for (uint64_t at = 0; at + got.size() <= (*opened)->disk_bytes() && at < kDisk;
         at += 9 * got.size()) {
      (void)(*opened)->read(at, got);
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Formats, Images,
                         ::testing::Values(Format::kRaw, Format::kVhd, Format::kVmdk),
                         [](const auto& one) { return std::string(format_name(one.param)); });

TEST(Formats, that_need_other_files_are_refused) {
  const std::string text = "# Disk DescriptorFile\nRW 4096 FLAT \"/etc/passwd\" 0\n";
  MemoryImage only_text(ByteVector(as_bytes(text).begin(), as_bytes(text).end()));
  EXPECT_EQ(open_image(Format::kVmdk, only_text).error().code, Code::kUnsupported);
  ByteVector vmdk = written(Format::kVmdk, some_disk());
  const std::string alone = "parentCID=ffffffff";
  const auto at = std::ranges::search(vmdk, as_bytes(alone)).begin();
  ASSERT_NE(at, vmdk.end());
  at[10] = std::byte{'1'};
  MemoryImage child(std::move(vmdk));
  const auto opened = open_image(Format::kVmdk, child);
  ASSERT_FALSE(opened.ok());
  EXPECT_EQ(opened.error().code, Code::kUnsupported);
}

TEST(Formats, two_vhds_of_one_disk_have_different_ids) {
  const auto id_of = [](uint64_t seed) {
    const ByteVector file = written(Format::kVhd, ByteVector(kPieceBytes), seed);
    return std::string(as_text(file).substr(68, 16));
  };
  EXPECT_NE(id_of(1), id_of(2));
}

TEST(Formats, are_known_by_name) {
  EXPECT_EQ(format_of("raw"), Format::kRaw);
  EXPECT_EQ(format_of("VHD"), Format::kVhd);
  EXPECT_FALSE(format_of("VHDX"));
}

}  // namespace
}  // namespace strata::image
