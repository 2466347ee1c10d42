// Finds a VHDX's metadata and block table. Numbers are little-endian, as are the first three fields
// of a GUID.
#include "blockdev/device/image/vhdx.h"

#include <algorithm>
#include <bit>
#include <vector>

#include "blockdev/device/image/sparse_read.h"
#include "blockdev/device/image/word_table.h"

namespace strata::image {
namespace vhdx {
namespace {

using std::string_view_literals::operator""sv;

constexpr uint64_t kRegionsAt = 192 * kKiB;
constexpr auto kBlockTable = "\x66\x77\xc2\x2d\x23\xf6\x00\x42\x9d\x64\x11\x5e\x9b\xfd\x4a\x08"sv;
constexpr auto kMetadata = "\x06\xa2\x7c\x8b\x90\x47\x9a\x4b\xb8\xfe\x57\x5f\x05\x0f\x88\x6e"sv;
constexpr auto kParameters = "\x37\x67\xa1\xca\x36\xfa\x43\x4d\xb3\xb6\x33\xf0\xaa\x44\xe7\x6b"sv;
constexpr auto kDiskSize = "\x24\x42\xa5\x2f\x1b\xcd\x76\x48\xb2\x11\x5d\xbe\xd8\x3b\xf4\xb8"sv;
constexpr auto kSectorSize = "\x1d\xbf\x41\x81\x6f\xa9\x09\x47\xba\x47\xf2\x33\xa8\xfa\xab\x5f"sv;
// The parameters are the block size in 32 bits, and then flags.
constexpr uint64_t kHasParent = uint64_t{2} << 32;
// After the blocks of so many sectors, the block table has one entry for their bitmap.
constexpr uint64_t kSectorsPerBitmap = 8 * kMiB;
// An entry has its block's state in the lowest bits, and its place in the file in whole MiB.
constexpr uint64_t kStateMask = 7;
constexpr uint64_t kFullyPresent = 6;  // the states below it read as zeroes

// Regions and metadata are both listed in entries that begin with a GUID and an offset.
template <typename Offset>
Result<uint64_t> listed_offset(ImageFile& file, uint64_t list_at, uint64_t head_bytes,
                               std::string_view guid) {
  constexpr uint64_t kListBytes = 64 * kKiB;
  constexpr uint64_t kEntryBytes = 32;
  TRY_ASSIGN(const ByteVector list, read_up_to(file, list_at, kListBytes));
  for (uint64_t at = head_bytes; at + kEntryBytes <= list.size(); at += kEntryBytes) {
    if (as_text(list).substr(at).starts_with(guid))
      return uint64_t{load_little<Offset>(&list[at + guid.size()])};
  }
  return unknown_tables();
}

Result<uint64_t> region_offset(ImageFile& file, std::string_view guid) {
  constexpr uint64_t kRegionsHeadBytes = 16;
  return listed_offset<uint64_t>(file, kRegionsAt, kRegionsHeadBytes, guid);
}

template <typename Number>
Result<uint64_t> metadata_number(ImageFile& file, std::string_view guid) {
  constexpr uint64_t kMetadataHeadBytes = 32;
  TRY_ASSIGN(const uint64_t region, region_offset(file, kMetadata));
  TRY_ASSIGN(const uint64_t item, listed_offset<uint32_t>(file, region, kMetadataHeadBytes, guid));
  TRY_ASSIGN(const ByteVector bytes, read_table(file, region + item, sizeof(Number)));
  return uint64_t{load_little<Number>(bytes.data())};
}

struct StoredBlock {
  uint32_t index = 0;
  uint32_t file_offset_mib = 0;
};

class Disk final : public DiskImage {
 public:
  Disk(ImageFile& file, uint64_t disk_bytes, uint64_t block_bytes, std::vector<StoredBlock> blocks)
      : file_(file),
        disk_bytes_(disk_bytes),
        block_bytes_(block_bytes),
        blocks_(std::move(blocks)) {}
  [[nodiscard]] uint64_t disk_bytes() const override { return disk_bytes_; }
  [[nodiscard]] Result<bool> read(uint64_t offset, MutableBytes to) override {
    const auto read_block = [this](uint64_t index, uint64_t inside,
                                   MutableBytes part) -> Result<bool> {
      const auto block = first_from(index);
      if (block == blocks_.end() || block->index != index) return false;
      TRY(file_.read(block->file_offset_mib * kMiB + inside, part));
      return true;
    };
    return read_sparse(offset, to, block_bytes_, read_block);
  }
  [[nodiscard]] uint64_t next_data(uint64_t offset) const override {
    for (auto block = first_from(offset / block_bytes_); block != blocks_.end(); ++block) {
      const uint64_t begin = block->index * block_bytes_;
      const uint64_t stored_at = block->file_offset_mib * kMiB;
      const uint64_t inside =
          file_.next_data(stored_at + std::max(offset, begin) - begin) - stored_at;
      if (inside < block_bytes_) return begin + inside;
    }
    return disk_bytes_;
  }

 private:
  [[nodiscard]] std::vector<StoredBlock>::const_iterator first_from(uint64_t index) const {
    return std::ranges::lower_bound(blocks_, index, {}, &StoredBlock::index);
  }

  ImageFile& file_;
  const uint64_t disk_bytes_;
  const uint64_t block_bytes_;
  const std::vector<StoredBlock> blocks_;  // ascending
};

Result<std::vector<StoredBlock>> stored_blocks(ImageFile& file, uint64_t disk_bytes,
                                               uint64_t block_bytes, uint64_t per_bitmap) {
  std::vector<StoredBlock> out;
  if (disk_bytes == 0) return out;
  bool sound = true;
  const auto visit = [&](uint64_t at, const std::byte* word) {
    const auto entry = load_little<uint64_t>(word);
    if (at % (per_bitmap + 1) == per_bitmap || (entry & kStateMask) < kFullyPresent) return;
    const uint64_t index = at - at / (per_bitmap + 1);
    const uint64_t length = std::min(block_bytes, disk_bytes - index * block_bytes);
    const uint64_t mib = entry / kMiB;
    // Valid blocks do not overlap, so the file's size bounds their number.
    sound = sound && (entry & kStateMask) == kFullyPresent && mib <= UINT32_MAX &&
            std::max<uint64_t>(mib * kMiB, out.size() * block_bytes) + length <= file.size_bytes();
    if (sound) out.push_back({static_cast<uint32_t>(index), static_cast<uint32_t>(mib)});
  };
  TRY_ASSIGN(const uint64_t table_at, region_offset(file, kBlockTable));
  const uint64_t last = (disk_bytes - 1) / block_bytes;
  TRY(visit_words(file, table_at, last + 1 + last / per_bitmap, visit));
  if (sound) return out;
  return Error(Code::kCorrupt, "the VHDX is damaged: it is cut short, or lacks a part of a block");
}

}  // namespace
}  // namespace vhdx

Result<std::unique_ptr<DiskImage>> open_vhdx(ImageFile& file) {
  using vhdx::metadata_number;
  TRY_ASSIGN(const uint64_t parameters, metadata_number<uint64_t>(file, vhdx::kParameters));
  TRY_ASSIGN(const uint64_t sector_bytes, metadata_number<uint32_t>(file, vhdx::kSectorSize));
  TRY_ASSIGN(const uint64_t stated_bytes, metadata_number<uint64_t>(file, vhdx::kDiskSize));
  if ((parameters & vhdx::kHasParent) != 0) {
    return Error(Code::kUnsupported,
                 "the VHDX needs other files, as a differencing disk does; merge them first");
  }
  const uint64_t block_bytes = parameters & UINT32_MAX;
  const uint64_t disk_bytes = round_down(stated_bytes, kSectorBytes);
  if (!std::has_single_bit(block_bytes) || block_bytes < kMiB || block_bytes > 256 * kMiB ||
      (sector_bytes != 512 && sector_bytes != 4096) || disk_bytes > kDiskBytesMax) {
    return unknown_tables();
  }
  const uint64_t per_bitmap = vhdx::kSectorsPerBitmap * sector_bytes / block_bytes;
  TRY_ASSIGN(auto blocks, vhdx::stored_blocks(file, disk_bytes, block_bytes, per_bitmap));
  return std::unique_ptr<DiskImage>(
      std::make_unique<vhdx::Disk>(file, disk_bytes, block_bytes, std::move(blocks)));
}

}  // namespace strata::image
