// Reads the block table of a VHDX and the first-level table of a qcow, and joins ranges.
#include "blockdev/device/image/data_map.h"

#include <algorithm>
#include <bit>

#include "blockdev/device/image/qcow2.h"

namespace strata::image {
namespace {

using std::string_view_literals::operator""sv;

Error unknown_tables() {
  return {Code::kCorrupt, "the image is damaged: its tables have an unknown form"};
}

Result<ByteVector> read_table(ImageFile& file, uint64_t offset, uint64_t length) {
  TRY_ASSIGN(ByteVector out, read_up_to(file, offset, length));
  if (out.size() != length) return unknown_tables();
  return out;
}

// Once the map is full, its last range grows instead.
void add_to_map(std::vector<DiskRange>& map, uint64_t begin, uint64_t length) {
  if (map.empty() || (map.back().end < begin && map.size() < kTableEntriesMax))
    map.push_back({begin, begin});
  map.back().end = begin + length;
}

// Adds the part of the disk that the file stores at `file_offset`, without the file's holes.
void add_stored(std::vector<DiskRange>& map, const ImageFile& file, uint64_t file_offset,
                DiskRange part) {
  const uint64_t length = part.end - part.begin;
  for (uint64_t at = 0; at < length; at += kMiB) {
    const uint64_t skipped = file.next_data(file_offset + at) - file_offset;
    if (skipped >= length) return;
    at = round_down(skipped, kMiB);
    add_to_map(map, part.begin + at, kMiB);
  }
}

// Calls `visit` with the index and the bytes of each entry of a table of 64-bit words.
template <typename Visit>
Status visit_words(ImageFile& file, uint64_t offset, uint64_t count, const Visit& visit) {
  constexpr uint64_t kWordBytes = sizeof(uint64_t);
  constexpr uint64_t kAtOnce = kMiB / kWordBytes;
  for (uint64_t first = 0; first < count; first += kAtOnce) {
    const uint64_t words = std::min(kAtOnce, count - first);
    TRY_ASSIGN(const ByteVector table,
               read_table(file, offset + first * kWordBytes, words * kWordBytes));
    for (uint64_t i = 0; i < words; ++i) visit(first + i, &table[i * kWordBytes]);
  }
  return {};
}

// The numbers of a VHDX are little-endian, and so are the first three fields of its GUIDs.
namespace vhdx {

constexpr uint64_t kRegionsAt = 192 * kKiB;
constexpr auto kBlockTable = "\x66\x77\xc2\x2d\x23\xf6\x00\x42\x9d\x64\x11\x5e\x9b\xfd\x4a\x08"sv;
constexpr auto kMetadata = "\x06\xa2\x7c\x8b\x90\x47\x9a\x4b\xb8\xfe\x57\x5f\x05\x0f\x88\x6e"sv;
constexpr auto kBlockSize = "\x37\x67\xa1\xca\x36\xfa\x43\x4d\xb3\xb6\x33\xf0\xaa\x44\xe7\x6b"sv;
constexpr auto kDiskSize = "\x24\x42\xa5\x2f\x1b\xcd\x76\x48\xb2\x11\x5d\xbe\xd8\x3b\xf4\xb8"sv;
constexpr auto kSectorSize = "\x1d\xbf\x41\x81\x6f\xa9\x09\x47\xba\x47\xf2\x33\xa8\xfa\xab\x5f"sv;
// After the blocks of so many sectors, the block table has one entry for their bitmap.
constexpr uint64_t kSectorsPerBitmap = 8 * kMiB;
// An entry has its block's state in the lowest bits, and its place in the file in whole MiB.
constexpr uint64_t kStateMask = 7;
constexpr uint64_t kFullyPresent = 6;  // the states below it read as zeroes

// Regions and metadata are both listed in entries that begin with a GUID and an offset.
template <typename Offset>
Result<uint64_t> listed_offset(ImageFile& file, uint64_t list_at, uint64_t head_bytes,
                               std::string_view guid) {
  constexpr uint64_t kListBytes = 64 * kKiB;
  constexpr uint64_t kEntryBytes = 32;
  TRY_ASSIGN(const ByteVector list, read_up_to(file, list_at, kListBytes));
  for (uint64_t at = head_bytes; at + kEntryBytes <= list.size(); at += kEntryBytes) {
    if (as_text(list).substr(at).starts_with(guid))
      return uint64_t{load_little<Offset>(&list[at + guid.size()])};
  }
  return unknown_tables();
}

Result<uint64_t> region_offset(ImageFile& file, std::string_view guid) {
  constexpr uint64_t kRegionsHeadBytes = 16;
  return listed_offset<uint64_t>(file, kRegionsAt, kRegionsHeadBytes, guid);
}

template <typename Number>
Result<uint64_t> metadata_number(ImageFile& file, std::string_view guid) {
  constexpr uint64_t kMetadataHeadBytes = 32;
  TRY_ASSIGN(const uint64_t region, region_offset(file, kMetadata));
  TRY_ASSIGN(const uint64_t item, listed_offset<uint32_t>(file, region, kMetadataHeadBytes, guid));
  TRY_ASSIGN(const ByteVector bytes, read_table(file, region + item, sizeof(Number)));
  return uint64_t{load_little<Number>(bytes.data())};
}

Status add_blocks(ImageFile& file, std::vector<DiskRange>& map) {
  TRY_ASSIGN(const uint64_t table_at, region_offset(file, kBlockTable));
  TRY_ASSIGN(const uint64_t block_bytes, metadata_number<uint32_t>(file, kBlockSize));
  TRY_ASSIGN(const uint64_t sector_bytes, metadata_number<uint32_t>(file, kSectorSize));
  TRY_ASSIGN(const uint64_t disk_bytes, metadata_number<uint64_t>(file, kDiskSize));
  if (!std::has_single_bit(block_bytes) || block_bytes < kMiB || block_bytes > 256 * kMiB ||
      (sector_bytes != 512 && sector_bytes != 4096) || disk_bytes > kDiskBytesMax) {
    return unknown_tables();
  }
  if (disk_bytes == 0) return {};
  const uint64_t last = (disk_bytes - 1) / block_bytes;
  const uint64_t per_bitmap = kSectorsPerBitmap * sector_bytes / block_bytes;
  const auto visit = [&](uint64_t index, const std::byte* word) {
    const auto entry = load_little<uint64_t>(word);
    if (index % (per_bitmap + 1) == per_bitmap || (entry & kStateMask) < kFullyPresent) return;
    const uint64_t begin = (index - index / (per_bitmap + 1)) * block_bytes;
    const uint64_t stored_at = round_down(entry, kMiB);
    if ((entry & kStateMask) == kFullyPresent && stored_at <= file.size_bytes() &&
        block_bytes <= file.size_bytes() - stored_at) {
      add_stored(map, file, stored_at, {begin, begin + block_bytes});
    } else {
      add_to_map(map, begin, block_bytes);  // whoever reads it finds out what is wrong
    }
  };
  return visit_words(file, table_at, last + 1 + last / per_bitmap, visit);
}

}  // namespace vhdx

// Adds what each second-level table of a qcow covers. Its numbers are big-endian.
Status add_qcow_tables(ImageFile& file, std::vector<DiskRange>& map) {
  constexpr size_t kDiskBytesAt = 24;
  constexpr size_t kClusterBitsAt = 32;
  constexpr size_t kL2BitsAt = 33;
  constexpr size_t kL1OffsetAt = 40;
  constexpr uint32_t kCoveredBitsMin = 15;
  constexpr uint32_t kCoveredBitsMax = 29;
  TRY_ASSIGN(const ByteVector head, read_table(file, 0, kL1OffsetAt + sizeof(uint64_t)));
  const auto disk_bytes = load_big<uint64_t>(&head[kDiskBytesAt]);
  const uint32_t bits =
      std::to_integer<uint32_t>(head[kClusterBitsAt]) + std::to_integer<uint32_t>(head[kL2BitsAt]);
  if (bits < kCoveredBitsMin || bits > kCoveredBitsMax || disk_bytes > kDiskBytesMax)
    return unknown_tables();
  const uint64_t covered = uint64_t{1} << bits;
  const auto visit = [&](uint64_t index, const std::byte* word) {
    if (load_big<uint64_t>(word) != 0) add_to_map(map, index * covered, covered);
  };
  return visit_words(file, load_big<uint64_t>(&head[kL1OffsetAt]),
                     round_up(disk_bytes, covered) / covered, visit);
}

}  // namespace

Result<std::vector<DiskRange>> read_data_map(ImageFile& file, Type type) {
  std::vector<DiskRange> map;
  if (type == Type::kVhdx) {
    TRY(vhdx::add_blocks(file, map));
  } else if (type == Type::kQcow) {
    TRY(add_qcow_tables(file, map));
  } else if (type == Type::kQcow2) {
    TRY(visit_qcow2_clusters(
        file, [&map](uint64_t offset, uint64_t length) { add_to_map(map, offset, length); }));
  } else if (type == Type::kRaw) {
    add_stored(map, file, 0, {0, file.size_bytes()});
  } else {
    add_to_map(map, 0, kDiskBytesMax);
  }
  return map;
}

std::vector<DiskRange> join_ranges(std::vector<DiskRange> ranges, uint64_t gap_bytes) {
  std::ranges::sort(ranges, {}, &DiskRange::begin);
  std::vector<DiskRange> out;
  for (const DiskRange& one : ranges) {
    if (out.empty() || out.back().end + gap_bytes < one.begin) out.push_back(one);
    out.back().end = std::max(out.back().end, one.end);
  }
  return out;
}

}  // namespace strata::image
