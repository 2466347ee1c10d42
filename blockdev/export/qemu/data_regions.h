// Finds the holes of the formats in which QEMU does not: it takes all of a VHDX for data, and asks
// a VMDK about each grain, which takes ten seconds for a TiB.
#pragma once

#include <memory>

#include "blockdev/export/host/image_chain.h"
#include "blockdev/export/qemu/region_set.h"

namespace strata::qemu {

// The regions outside of which the chain's disk is zeroes. Null if QEMU needs no help, or the
// tables cannot tell. Call it once QEMU has opened the image, and before any write.
[[nodiscard]] std::shared_ptr<RegionSet> find_data_regions(const host::ImageChain& chain,
                                                           uint64_t disk_bytes);

}  // namespace strata::qemu
