// Copies ranges from one disk to another. It writes only data that differs, writes zeroes as holes,
// and verifies by reading back.
#pragma once

#include <cstdint>

#include "blockdev/device/block_device.h"
#include "blockdev/volume/range_set.h"

namespace strata::migration {

// Where two disks may differ.
struct Differences {
  volume::RangeSet ranges;
  uint64_t unknown_from = 0;  // and from here on, wherever one of them has data

  [[nodiscard]] bool any(uint64_t size_bytes) const noexcept {
    return !ranges.empty() || unknown_from < size_bytes;
  }
};

struct Copied {
  uint64_t read_bytes = 0;     // of the source
  uint64_t written_bytes = 0;  // and flushed
};

// Copies a bounded part of `left`, within the first size_bytes of both disks. After a failure
// `left` is unchanged. Blocks.
[[nodiscard]] Result<Copied> copy_some(device::BlockDevice& from, device::BlockDevice& to,
                                       uint64_t size_bytes, Differences& left);

}  // namespace strata::migration
