// Compares what the headers and tables of an image refer to with the size of its file.
#include "blockdev/device/image/completeness.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "blockdev/device/image/vhd.h"
#include "blockdev/device/image/vmdk.h"
#include "blockdev/device/image/word_table.h"

namespace strata::image {
namespace {

constexpr size_t kVdiAllocatedAt = 388;  // the count of stored blocks

Error cut_short(Type type) {
  return {Code::kCorrupt,
          fmt::format("the {} image is damaged: it is cut short", type_title(type))};
}

Status check_vdi_complete(ImageFile& file) {
  constexpr size_t kSignatureAt = 64;
  constexpr uint32_t kSignature = 0xbeda107f;
  constexpr size_t kKindAt = 76;
  constexpr size_t kDataOffsetAt = 344;
  constexpr size_t kBlockBytesAt = 376;
  constexpr uint32_t kDifferencing = 4;
  TRY_ASSIGN(const ByteVector head, read_up_to(file, 0, kSectorBytes));
  if (head.size() < kSectorBytes) return cut_short(Type::kVdi);
  const auto field = [&](size_t at) { return uint64_t{load_little<uint32_t>(&head[at])}; };
  if (field(kSignatureAt) != kSignature) return Error(Code::kCorrupt, "the file is no VDI image");
  if (field(kKindAt) == kDifferencing) {
    return Error(Code::kUnsupported,
                 "the VDI needs other files, as a differencing disk does; merge them first");
  }
  const uint64_t end = field(kDataOffsetAt) + field(kVdiAllocatedAt) * field(kBlockBytesAt);
  return end <= file.size_bytes() ? Status() : cut_short(Type::kVdi);
}

// Source: docs/interop/parallels.txt of QEMU.
Status check_parallels_complete(ImageFile& file) {
  constexpr uint64_t kHeadBytes = 64;
  constexpr size_t kClusterSectorsAt = 28;
  constexpr size_t kClustersAt = 32;
  TRY_ASSIGN(const ByteVector head, read_up_to(file, 0, kHeadBytes));
  if (head.size() < kHeadBytes) return cut_short(Type::kParallels);
  const uint64_t cluster_sectors = load_little<uint32_t>(&head[kClusterSectorsAt]);
  const uint64_t table_end = kHeadBytes + uint64_t{load_little<uint32_t>(&head[kClustersAt])} * 4;
  if (table_end > file.size_bytes()) return cut_short(Type::kParallels);
  // The older form counts in sectors, the newer one in clusters.
  const uint64_t unit = as_text(head).starts_with("WithouFreSpacExt") ? cluster_sectors : 1;
  uint64_t last = 0;
  for (uint64_t at = kHeadBytes; at < table_end; at += kMiB) {
    TRY_ASSIGN(const ByteVector table, read_up_to(file, at, std::min(kMiB, table_end - at)));
    for (size_t i = 0; i < table.size(); i += 4) {
      last = std::max<uint64_t>(last, load_little<uint32_t>(&table[i]));
    }
  }
  if (last == 0 || last * unit + cluster_sectors <= file.size_bytes() / kSectorBytes) return {};
  return cut_short(Type::kParallels);
}

}  // namespace

Status check_complete(ImageFile& file, Type type) {
  if (type == Type::kVdi) return check_vdi_complete(file);
  if (type == Type::kParallels) return check_parallels_complete(file);
  if (type == Type::kVhd) TRY(open_vhd(file));
  return {};
}

Result<bool> has_sound_vdi_table(ImageFile& file) {
  constexpr size_t kVdiTableAt = 340;
  constexpr size_t kVdiBlocksAt = 384;
  constexpr uint32_t kNotStored = 0xfffffffe;  // and above
  TRY_ASSIGN(const ByteVector head, read_table(file, 0, kSectorBytes));
  const uint64_t first = load_little<uint32_t>(&head[kVdiTableAt]);
  const uint64_t end = first + uint64_t{load_little<uint32_t>(&head[kVdiBlocksAt])} * 4;
  const uint64_t allocated = load_little<uint32_t>(&head[kVdiAllocatedAt]);
  if (allocated > kDiskBytesMax / kMiB) return false;
  std::vector<bool> taken(allocated);
  for (uint64_t at = first; at < end; at += kMiB) {
    TRY_ASSIGN(const ByteVector table, read_table(file, at, std::min(kMiB, end - at)));
    for (size_t i = 0; i < table.size(); i += 4) {
      const auto slot = load_little<uint32_t>(&table[i]);
      if (slot >= kNotStored) continue;
      if (slot >= allocated || taken[slot]) return false;
      taken[slot] = true;
    }
  }
  return true;
}

Status check_vmdk_extent(ImageFile& file, const VmdkExtent& extent) {
  if (extent.kind == VmdkExtent::Kind::kFlat) {
    const bool whole = extent.first_sector + extent.sectors <= file.size_bytes() / kSectorBytes;
    return whole ? Status() : cut_short(Type::kVmdk);
  }
  // ESXi's two sparse forms cannot hold a descriptor.
  TRY_ASSIGN(const ByteVector magic, read_up_to(file, 0, 4));
  if (extent.kind == VmdkExtent::Kind::kSeSparse || as_text(magic) == "COWD") return {};
  return check_sparse_vmdk_complete(file);
}

}  // namespace strata::image
