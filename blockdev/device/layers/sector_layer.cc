// The queue of SectorLayer, which refuses unaligned requests and aligns extents.
#include "blockdev/device/layers/sector_layer.h"

#include <cerrno>

#include "common/base/bytes.h"

namespace strata::layers {
namespace {

class SectorQueue final : public LayerQueue {
 public:
  SectorQueue(device::BlockQueue& next, uint32_t sector_bytes) noexcept
      : LayerQueue(next), sector_bytes_(sector_bytes) {}

  void submit(device::IoRequest& request) noexcept override {
    const bool aligned = ((request.offset | length_of(request)) & (sector_bytes_ - 1)) == 0;
    if (!aligned && request.op != device::Op::kFlush) return request.complete(request, -EINVAL);
    if (request.op != device::Op::kBlockStatus) return next_.submit(request);
    Shadow* const status = shadow(request);
    if (status == nullptr) return request.complete(request, -ENOMEM);
    pass(*status);
  }

 private:
  void completed(Shadow& status, int32_t error) noexcept override {
    if (error == 0) align_extents(status);
    complete_original(status, error);
  }

  // The disk below may have smaller blocks. The list ends before the first sector that two extents
  // share. The client then asks from there, and that sector counts as data.
  void align_extents(device::IoRequest& status) const noexcept {
    for (size_t i = 0; i < status.extent_count; ++i) {
      device::Extent& extent = status.extents[i];
      if (extent.length % sector_bytes_ == 0) continue;
      extent.length = round_down(extent.length, sector_bytes_);
      if (i == 0 && extent.length == 0) extent = {.length = sector_bytes_};
      status.extent_count = extent.length == 0 ? i : i + 1;
      return;
    }
  }

  const uint64_t sector_bytes_;
};

}  // namespace

std::unique_ptr<LayerQueue> SectorLayer::open(device::BlockQueue& next, ring::Ring& /*ring*/) {
  return std::make_unique<SectorQueue>(next, sector_bytes_);
}

}  // namespace strata::layers
