// Collects the ranges of each type of image, and joins ranges.
#include "blockdev/device/image/data_map.h"

#include <algorithm>

#include "blockdev/device/image/qcow2.h"
#include "blockdev/device/image/vhdx.h"
#include "blockdev/device/image/word_table.h"

namespace strata::image {
namespace {

// Once the map is full, its last range grows instead.
void add_to_map(std::vector<DiskRange>& map, uint64_t begin, uint64_t length) {
  if (map.empty() || (map.back().end < begin && map.size() < kTableEntriesMax))
    map.push_back({begin, begin});
  map.back().end = begin + length;
}

// Adds each MiB of an ImageFile or a DiskImage that next_data() does not skip.
template <typename Source>
void add_stored(std::vector<DiskRange>& map, const Source& source, uint64_t size_bytes) {
  for (uint64_t at = 0; at < size_bytes; at += kMiB) {
    const uint64_t data = source.next_data(at);
    if (data >= size_bytes) return;
    at = round_down(data, kMiB);
    add_to_map(map, at, kMiB);
  }
}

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
    TRY_ASSIGN(const auto disk, open_vhdx(file));
    map = read_data_map(*disk);
  } else if (type == Type::kQcow) {
    TRY(add_qcow_tables(file, map));
  } else if (type == Type::kQcow2) {
    TRY(visit_qcow2_clusters(
        file, [&map](uint64_t offset, uint64_t length) { add_to_map(map, offset, length); }));
  } else if (type == Type::kRaw) {
    add_stored(map, file, file.size_bytes());
  } else {
    add_to_map(map, 0, kDiskBytesMax);
  }
  return map;
}

std::vector<DiskRange> read_data_map(const DiskImage& disk) {
  std::vector<DiskRange> map;
  add_stored(map, disk, disk.disk_bytes());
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
