// Reads and writes single-file VMDK images: "monolithicSparse" (read only) and the compressed
// "streamOptimized". Images that need other files are refused.
//
// Source: VMware, "Virtual Disk Format 5.0". All numbers are little-endian.
#pragma once

#include "blockdev/device/image/disk_image.h"

namespace strata::image {

[[nodiscard]] Result<std::unique_ptr<DiskImage>> open_vmdk(ImageFile& file);
// kCorrupt unless the file is a sparse extent whose tables and grains all lie within it.
[[nodiscard]] Status check_sparse_vmdk_complete(ImageFile& file);
// Writes a streamOptimized VMDK, the variant that clouds import.
[[nodiscard]] Result<std::unique_ptr<ImageWriter>> write_vmdk(DiskContent& disk);
// The part of a disk that one sparse extent holds, without what its parent adds.
[[nodiscard]] Result<std::unique_ptr<DiskImage>> open_vmdk_extent(ImageFile& file);

}  // namespace strata::image
