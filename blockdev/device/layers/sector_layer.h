// SectorLayer: a disk that takes only whole logical sectors. Any other request fails with EINVAL,
// and block status is reported in whole sectors.
#pragma once

#include <cstdint>

#include "blockdev/device/layers/layer.h"

namespace strata::layers {

class SectorLayer final : public Layer {
 public:
  // sector_bytes: a power of two.
  explicit SectorLayer(uint32_t sector_bytes) noexcept : sector_bytes_(sector_bytes) {}
  [[nodiscard]] std::unique_ptr<LayerQueue> open(device::BlockQueue& next,
                                                 ring::Ring& ring) override;

 private:
  const uint32_t sector_bytes_;
};

}  // namespace strata::layers
