// Turns the ranges of a chain's data into regions.
#include "blockdev/export/qemu/data_regions.h"

#include "blockdev/export/host/chain_data.h"

namespace strata::qemu {

std::shared_ptr<RegionSet> find_data_regions(const host::ImageChain& chain, uint64_t disk_bytes) {
  const auto ranges = host::data_of_chain(chain, 0);
  if (!ranges.ok()) return nullptr;
  auto regions = std::make_shared<RegionSet>(disk_bytes);
  for (const image::DiskRange& range : *ranges) {
    const uint64_t end = std::min(range.end, disk_bytes);
    if (range.begin == 0 && end == disk_bytes) return nullptr;
    if (range.begin < end) regions->add(range.begin, end - range.begin);
  }
  return regions;
}

}  // namespace strata::qemu
