// Reads the blocks of a fixed or dynamic VHDX. QEMU cannot tell which of them are absent.
#pragma once

#include "blockdev/device/image/disk_image.h"

namespace strata::image {

// As open_image(). Neither checksums nor the log are read: have QEMU open the file first, which
// refuses one that is damaged or has a log to replay.
[[nodiscard]] Result<std::unique_ptr<DiskImage>> open_vhdx(ImageFile& file);

}  // namespace strata::image
