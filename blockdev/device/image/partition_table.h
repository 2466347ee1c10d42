// Reads the partition table of a disk: an MBR with its logical partitions, or a GPT.
#pragma once

#include <string>
#include <vector>

#include "blockdev/device/image/disk_image.h"

namespace strata::image {

// Linux has no more on one disk.
inline constexpr uint32_t kPartitionNumberMax = 255;

struct Partition {
  uint32_t number = 0;  // as Linux counts: by the slot in the table, logical partitions from 5 on
  uint64_t offset = 0;  // bytes
  uint64_t size_bytes = 0;
  bool extended = false;  // it only holds the logical partitions
  std::string label;      // a GPT's name for it, in ASCII; may be empty
};

struct PartitionTable {
  std::string kind;  // "MBR" or "GPT"; empty: the disk has neither
  std::vector<Partition> partitions;
  uint64_t disk_bytes = 0;
  uint64_t mbr_sector_bytes = kSectorBytes;  // the unit in which an MBR was read

  // Of the partition that reaches farthest.
  [[nodiscard]] uint64_t end() const;
};

// mbr_sector_bytes: the unit of an MBR, which does not record it; 512 or 4096. A GPT's own is
// found, and its backup is read if the first copy is damaged. kCorrupt if both are, or if the chain
// of logical partitions has a loop. A failed read is an error, never a disk without a table.
[[nodiscard]] Result<PartitionTable> read_partition_table(DiskImage& disk,
                                                          uint64_t mbr_sector_bytes = kSectorBytes);

// The partition of that number, if it can hold data and lies within the disk. The error lists the
// partitions that there are. An MBR that fits the disk only in smaller units is refused whole.
[[nodiscard]] Result<Partition> find_partition(const PartitionTable& table, uint32_t number);

}  // namespace strata::image
