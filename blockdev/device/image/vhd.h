// Reads and writes VHD images. Fixed and dynamic ones are read; differencing ones need another file
// and are refused.
//
// Source: Microsoft, "Virtual Hard Disk Image Format Specification", 1.0. All numbers are
// big-endian.
#pragma once

#include "blockdev/device/image/disk_image.h"

namespace strata::image {

// The format's maximum disk size.
inline constexpr uint64_t kVhdBytesMax = 2040 * kGiB;

[[nodiscard]] Result<std::unique_ptr<DiskImage>> open_vhd(ImageFile& file);
// Writes a dynamic VHD: all-zero blocks take no space.
[[nodiscard]] Result<std::unique_ptr<ImageWriter>> write_vhd(DiskContent& disk,
                                                             RandomSource& random);

}  // namespace strata::image
