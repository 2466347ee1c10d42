// Joins what the tables of each image and extent of a chain say.
#include "blockdev/export/host/chain_data.h"

#include <algorithm>

#include "blockdev/device/image/vmdk.h"

namespace strata::host {
namespace {

constexpr image::DiskRange kAnyDisk{0, image::kDiskBytesMax};

std::vector<image::DiskRange> data_of_extent(const ChainExtent& extent) {
  const uint64_t described = extent.described.sectors * image::kSectorBytes;
  if (extent.described.kind == image::VmdkExtent::Kind::kFlat) {
    return {{extent.offset, extent.offset + described}};
  }
  const auto sparse = image::open_vmdk_extent(*extent.file);
  // QEMU goes by the extent's own header, also for where the next one begins.
  if (!sparse.ok() || (described != 0 && described != (*sparse)->disk_bytes())) return {kAnyDisk};
  std::vector<image::DiskRange> out = image::read_data_map(**sparse);
  for (image::DiskRange& one : out) one = {extent.offset + one.begin, extent.offset + one.end};
  return out;
}

}  // namespace

bool has_slow_image(const ImageChain& chain) {
  return std::ranges::any_of(chain.images(), image::needs_data_map, &ImageChain::TypedFile::second);
}

Result<std::vector<image::DiskRange>> data_of_chain(const ImageChain& chain, uint64_t gap_bytes) {
  std::vector<image::DiskRange> out;
  const auto add = [&](const std::vector<image::DiskRange>& more) {
    out.insert(out.end(), more.begin(), more.end());
    if (!more.empty()) out = image::join_ranges(std::move(out), gap_bytes);
  };
  if (chain.replayed_aside() || (chain.extents().empty() && !has_slow_image(chain))) {
    out.push_back(kAnyDisk);
    return out;
  }
  for (const ChainExtent& extent : chain.extents()) add(data_of_extent(extent));
  for (const auto& [file, type] : chain.images()) {
    if (type == image::Type::kVmdk) continue;
    TRY_ASSIGN(const std::vector<image::DiskRange> ranges, image::read_data_map(*file, type));
    add(ranges);
  }
  return out;
}

}  // namespace strata::host
