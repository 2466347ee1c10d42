// Where the disk of an ImageChain may have data, for the chains in which QEMU is slow to find it.
#pragma once

#include <vector>

#include "blockdev/device/image/data_map.h"
#include "blockdev/export/host/image_chain.h"

namespace strata::host {

// Whether the chain has an image for which image::needs_data_map() is true.
[[nodiscard]] bool has_slow_image(const ImageChain& chain);

// The disk is zeroes outside these ranges. They ascend, are more than `gap_bytes` apart, and may
// reach past its end. Where the tables do not tell, one range covers any disk.
[[nodiscard]] Result<std::vector<image::DiskRange>> data_of_chain(const ImageChain& chain,
                                                                  uint64_t gap_bytes);

}  // namespace strata::host
