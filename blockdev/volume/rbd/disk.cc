// RbdDisk: opening, capabilities and size changes.
#include "blockdev/volume/rbd/disk.h"

#include <fmt/format.h>

#include <algorithm>

#include "blockdev/volume/rbd/disk_queue.h"

namespace strata::rbd {

Result<std::unique_ptr<volume::ClusterDisk>> RbdDisk::open(std::unique_ptr<Image> image,
                                                           std::shared_ptr<Records> records,
                                                           const volume::Metadata& volume,
                                                           Peers peers) {
  TRY_ASSIGN(const uint64_t size, image->size());
  if (size < volume.size_bytes) {
    return Error(
        Code::kCorrupt, "volume_image",
        fmt::format(
            "the RBD image of the volume '{}' has {} bytes and should have {}; "
            "if a rollback was interrupted repeat it, else make the image larger with `rbd resize`",
            volume.name, size, volume.size_bytes));
  }
  std::unique_ptr<RbdDisk> disk(new RbdDisk(std::move(image), volume.size_bytes));
  TRY_ASSIGN(disk->object_bytes_, disk->image_->object_bytes());
  disk->lock_ =
      std::make_unique<WriterLock>(*disk->image_, std::move(records), volume, std::move(peers));
  return std::unique_ptr<volume::ClusterDisk>(std::move(disk));
}

Result<std::unique_ptr<device::BlockDevice>> RbdDisk::open_snapshot(std::unique_ptr<Image> image) {
  TRY_ASSIGN(const uint64_t size, image->size());
  return std::unique_ptr<device::BlockDevice>(new RbdDisk(std::move(image), size));
}

device::Capabilities RbdDisk::capabilities() const noexcept {
  return {.read_only = lock_ == nullptr, .fast_zero = true, .block_status = true};
}

Result<std::unique_ptr<device::BlockQueue>> RbdDisk::open_queue(ring::Ring& ring) {
  return DiskQueue::open(*this, ring);
}

void RbdDisk::set_size(uint64_t size_bytes) noexcept {
  // size() makes librbd reload the image header. Otherwise it would truncate requests to the old
  // size.
  const auto known = image_->size();
  if (known.ok()) size_.store(std::min(*known, size_bytes), std::memory_order_relaxed);
}

}  // namespace strata::rbd
