// Where the disk of an image may have data, by the image's tables.
//
// QEMU tells that itself for most types. But it takes all of a VHDX for data, and asks a qcow about
// every 4 KiB, so that a copy of either takes as long as the disk is large.
#pragma once

#include <vector>

#include "blockdev/device/image/image_type.h"

namespace strata::image {

struct DiskRange {
  uint64_t begin = 0;
  uint64_t end = 0;
};

// Whether QEMU is slow to find the data in an image of this type.
[[nodiscard]] constexpr bool needs_data_map(Type type) noexcept {
  return type == Type::kVhdx || type == Type::kQcow;
}

// Outside these ranges the file adds nothing but zeroes to what its backing file has. They ascend,
// and may reach past the disk's end. Tables are read of VHDX, qcow and qcow2, and holes of a raw
// file; for other types one range covers any disk. A VHDX's log is not read: it must have been
// replayed, as it is once QEMU has opened the file. kCorrupt if the tables make no sense.
[[nodiscard]] Result<std::vector<DiskRange>> read_data_map(ImageFile& file, Type type);
// The same for an image that is open, in whole MiB.
[[nodiscard]] std::vector<DiskRange> read_data_map(const DiskImage& disk);

// Sorts the ranges, and joins those that are at most `gap_bytes` apart.
[[nodiscard]] std::vector<DiskRange> join_ranges(std::vector<DiskRange> ranges, uint64_t gap_bytes);

}  // namespace strata::image
