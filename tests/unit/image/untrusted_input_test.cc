// The limits and the errors of the readers of partition tables, tar archives and VMDK descriptors.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "blockdev/device/image/partition_table.h"
#include "blockdev/device/image/references.h"
#include "blockdev/device/image/tar.h"
#include "tests/support/memory_image.h"

namespace strata::image {
namespace {

void put_mbr_entry(ByteVector& disk, size_t sector, size_t slot, uint8_t type, uint32_t first) {
  std::byte* const record = &disk[sector * kSectorBytes];
  store_little<uint16_t>(record + 510, 0xaa55);
  std::byte* const entry = record + 446 + 16 * slot;
  entry[4] = std::byte{type};
  store_little<uint32_t>(entry + 8, first);
  store_little<uint32_t>(entry + 12, 1);
}

Result<PartitionTable> table_in(const ByteVector& bytes) {
  testing::MemoryImage file(bytes);
  return read_partition_table(*open_image(Format::kRaw, file).value());
}

TEST(PartitionTable, a_loop_of_logical_partitions_is_damage) {
  ByteVector disk(16 * kSectorBytes);
  put_mbr_entry(disk, 0, 0, 0x05, 2);
  put_mbr_entry(disk, 2, 0, 0x83, 1);
  EXPECT_EQ(find_partition(table_in(disk).value(), 5).value().offset, 3 * kSectorBytes);
  put_mbr_entry(disk, 2, 1, 0x05, 0);
  EXPECT_EQ(table_in(disk).error().code, Code::kCorrupt);
}

TEST(PartitionTable, the_boot_sector_of_a_filesystem_is_no_table) {
  ByteVector disk(16 * kSectorBytes);
  put_mbr_entry(disk, 0, 0, 0x83, 2);
  std::ranges::copy(as_bytes("Press any key to restart"), &disk[440]);
  EXPECT_EQ(table_in(disk).value().kind, "");
}

TEST(PartitionTable, a_failed_read_is_not_a_disk_without_one) {
  struct Unreadable final : DiskImage {
    [[nodiscard]] uint64_t disk_bytes() const override { return kMiB; }
    [[nodiscard]] Result<bool> read(uint64_t, MutableBytes) override {
      return Error(Code::kIo, "no answer");
    }
  } disk;
  EXPECT_EQ(read_partition_table(disk).error().code, Code::kIo);
}

std::string tar_header(char kind, std::string_view size) {
  std::string out(kSectorBytes, '\0');
  out[0] = 'a';
  out[156] = kind;
  out.replace(124, size.size(), size).replace(148, 8, 8, ' ');
  unsigned sum = 0;
  for (const char c : out) sum += static_cast<uint8_t>(c);
  return out.replace(148, 6, fmt::format("{:06o}", sum));
}

Result<std::vector<TarMember>> members_in(std::string_view archive) {
  const Bytes bytes = as_bytes(archive);
  testing::MemoryImage file(ByteVector(bytes.begin(), bytes.end()));
  return list_tar(file);
}

TEST(Tar, entries_of_every_kind_count_against_the_limit) {
  const std::string link = tar_header('2', "0");
  std::string archive = tar_header('0', "0");
  for (size_t i = 1; i < kTarEntriesMax; ++i) archive += link;
  EXPECT_EQ(members_in(archive).value().size(), 1U);
  EXPECT_EQ(members_in(archive + link).error().code, Code::kTooLarge);
}

TEST(Tar, a_size_beyond_the_archive_or_a_changed_header_is_damage) {
  const std::string data(kSectorBytes, 'x');
  const std::string binary_512("\x80\0\0\0\0\0\0\0\0\0\2\0", 12);
  EXPECT_EQ(members_in(tar_header('0', binary_512) + data).value().at(0).size_bytes, 512U);
  for (const std::string& header : {tar_header('0', "1001"), tar_header('x', "77777777777"),
                                    tar_header('0', "\x80" + std::string(11, '\xff')),
                                    tar_header('0', "1").replace(0, 1, "b")}) {
    EXPECT_EQ(members_in(header + data).error().code, Code::kCorrupt);
  }
}

TEST(VmdkDescriptor, no_extent_is_skipped_and_their_number_is_bounded) {
  const std::string extent = "RW 8 FLAT \"a\" 0\n";
  EXPECT_EQ(parse_vmdk_descriptor(extent + "RW 8 ZERO\n").error().code, Code::kUnsupported);
  EXPECT_EQ(parse_vmdk_descriptor(extent + "RW 8 FLAT \"b 0\n").error().code, Code::kCorrupt);
  EXPECT_EQ(parse_vmdk_descriptor(extent + "parentCID=12\n").error().code, Code::kCorrupt);
  std::string text;
  for (size_t i = 0; i < kVmdkExtentsMax; ++i) text += extent;
  EXPECT_TRUE(parse_vmdk_descriptor(text).ok());
  EXPECT_EQ(parse_vmdk_descriptor(text + extent).error().code, Code::kTooLarge);
}

TEST(References, a_colon_after_a_slash_is_part_of_a_file_name) {
  EXPECT_TRUE(names_protocol("nbd:unix:/socket"));
  EXPECT_FALSE(names_protocol("./backup-12:30.qcow2"));
}

}  // namespace
}  // namespace strata::image
