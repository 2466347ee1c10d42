// Clears the log's id in both headers of a VHDX.
#include "blockdev/export/qemu/vhdx_log.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>

#include "blockdev/device/image/vhdx.h"
#include "common/base/digest/crc32c.h"
#include "common/base/zeros.h"

namespace strata::qemu {

Status close_vhdx_log(const UniqueFd& file) {
  constexpr size_t kChecksumAt = 4;
  for (const uint64_t offset : image::vhdx::kHeadersAt) {
    const auto at = static_cast<off_t>(offset);
    std::array<std::byte, 4 * kKiB> header{};
    if (pread(file.get(), header.data(), header.size(), at) < 0) {
      return errno_error(errno, "reading a header of the VHDX");
    }
    const auto id = MutableBytes(header).subspan(image::vhdx::kLogIdAt, image::vhdx::kLogIdBytes);
    const auto stored = load_little<uint32_t>(&header[kChecksumAt]);
    store_little(&header[kChecksumAt], uint32_t{0});
    if (is_zero(id) || stored != digest::crc32c(header)) continue;
    std::ranges::fill(id, std::byte{0});
    store_little(&header[kChecksumAt], digest::crc32c(header));
    // One at a time, so that a power cut leaves a valid header.
    if (pwrite(file.get(), header.data(), header.size(), at) != std::ssize(header) ||
        fdatasync(file.get()) != 0) {
      return errno_error(errno, "writing a header of the VHDX");
    }
  }
  return {};
}

}  // namespace strata::qemu
