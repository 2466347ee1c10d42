// Reads the blocks of a fixed or dynamic VHDX. QEMU cannot tell which of them are absent.
#pragma once

#include <array>

#include "blockdev/device/image/disk_image.h"

namespace strata::image {

namespace vhdx {
inline constexpr std::array<uint64_t, 2> kHeadersAt = {64 * kKiB, 128 * kKiB};
// In each header; all zeroes if the log is empty.
inline constexpr uint64_t kLogIdAt = 48;
inline constexpr uint64_t kLogIdBytes = 16;
}  // namespace vhdx

// As open_image(). Neither checksums nor the log are read: have QEMU open the file first, which
// refuses one that is damaged or has a log to replay.
[[nodiscard]] Result<std::unique_ptr<DiskImage>> open_vhdx(ImageFile& file);

}  // namespace strata::image
