// Joins what the tables of each image and extent of a chain say.
#include "blockdev/export/qemu/data_regions.h"

#include "blockdev/device/image/data_map.h"
#include "blockdev/device/image/vmdk.h"

namespace strata::qemu {
namespace {

void add_within(RegionSet& regions, image::DiskRange range, uint64_t limit) {
  const uint64_t end = std::min(range.end, limit);
  if (range.begin < end) regions.add(range.begin, end - range.begin);
}

// False if that is not known, nor where the next extent begins.
bool add_extent_data(RegionSet& regions, const host::ChainExtent& extent, uint64_t disk_bytes) {
  const uint64_t described = extent.described.sectors * image::kSectorBytes;
  if (extent.described.kind == image::VmdkExtent::Kind::kFlat) {
    add_within(regions, {extent.offset, extent.offset + described}, disk_bytes);
    return true;
  }
  const auto opened = image::open_vmdk_extent(*extent.file);
  if (!opened.ok()) return false;
  const image::DiskImage& sparse = **opened;
  for (uint64_t at = 0; at < sparse.disk_bytes(); at += kMiB) {
    at = sparse.next_data(at);
    const uint64_t end = std::min(at + kMiB, sparse.disk_bytes());
    add_within(regions, {extent.offset + at, extent.offset + end}, disk_bytes);
  }
  // QEMU goes by the extent's own header.
  return described == 0 || described == sparse.disk_bytes();
}

}  // namespace

std::shared_ptr<RegionSet> find_data_regions(const host::ImageChain& chain, uint64_t disk_bytes) {
  const auto needs_map = [](const auto& one) { return image::needs_data_map(one.second); };
  if (chain.extents().empty() && std::ranges::none_of(chain.images(), needs_map)) return nullptr;
  if (chain.replayed_aside()) return nullptr;
  auto regions = std::make_shared<RegionSet>(disk_bytes);
  for (const host::ChainExtent& extent : chain.extents()) {
    if (!add_extent_data(*regions, extent, disk_bytes)) return nullptr;
  }
  for (const auto& [file, type] : chain.images()) {
    if (type == image::Type::kVmdk) continue;
    const auto ranges = image::read_data_map(*file, type);
    if (!ranges.ok()) return nullptr;
    for (const image::DiskRange& range : *ranges) add_within(*regions, range, disk_bytes);
  }
  return regions;
}

}  // namespace strata::qemu
