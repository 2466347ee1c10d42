// is_allocated(), using FIEMAP and falling back to a search for holes.
#include "blockdev/device/file/allocated.h"

#include <linux/fiemap.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>

namespace strata::device {
namespace {

constexpr uint32_t kExtentsPerCheck = 16;

// Fallback for filesystems without an extent map. Allocated but unwritten blocks count as a hole.
bool has_data(int fd, uint64_t offset, uint64_t end) noexcept {
  const off_t data = ::lseek(fd, static_cast<off_t>(offset), SEEK_DATA);
  if (data < 0 || static_cast<uint64_t>(data) != offset) return false;
  const off_t hole = ::lseek(fd, data, SEEK_HOLE);
  return hole >= 0 && static_cast<uint64_t>(hole) >= end;
}

}  // namespace

bool is_allocated(int fd, uint64_t offset, uint64_t length) noexcept {
  alignas(fiemap) std::array<std::byte, sizeof(fiemap) + kExtentsPerCheck * sizeof(fiemap_extent)>
      memory;
  auto* const map = reinterpret_cast<fiemap*>(memory.data());
  const uint64_t end = offset + length;
  for (uint64_t at = offset; at < end;) {
    memory.fill(std::byte{0});
    map->fm_start = at;
    map->fm_length = end - at;
    map->fm_extent_count = kExtentsPerCheck;
    if (::ioctl(fd, FS_IOC_FIEMAP, map) != 0) return has_data(fd, at, end);
    const uint32_t count = std::min(map->fm_mapped_extents, kExtentsPerCheck);
    if (count == 0) return false;
    for (uint32_t i = 0; i < count; ++i) {
      const fiemap_extent& extent = map->fm_extents[i];
      // Blocks that are shared with another file are copied when they are written.
      if (extent.fe_logical > at || (extent.fe_flags & FIEMAP_EXTENT_SHARED) != 0) return false;
      at = std::max<uint64_t>(at, extent.fe_logical + extent.fe_length);
    }
  }
  return true;
}

}  // namespace strata::device
