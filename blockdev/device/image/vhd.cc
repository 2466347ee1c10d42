// Reads fixed and dynamic VHD images.
#include "blockdev/device/image/vhd.h"

#include <fmt/format.h>

#include <algorithm>

#include "blockdev/device/image/sparse_read.h"
#include "blockdev/device/image/vhd_layout.h"

namespace strata::image {
namespace {

using namespace vhd;

constexpr uint64_t kBlockBytesMax = 256 * kMiB;

Error bad_vhd(std::string_view what) {
  return {Code::kCorrupt, fmt::format("the VHD is damaged: {}", what)};
}

struct Footer {
  uint64_t size_bytes = 0;
  uint64_t header_at = 0;
  uint32_t type = 0;
};

// Parses a footer; nullopt if the bytes are not one.
std::optional<Footer> footer_of(Bytes bytes) {
  if (!as_text(bytes).starts_with(kFooterCookie) ||
      load_big<uint32_t>(&bytes[kFooterSumAt]) != checksum(bytes, kFooterSumAt)) {
    return std::nullopt;
  }
  return Footer{load_big<uint64_t>(&bytes[kSizeAt]), load_big<uint64_t>(&bytes[kHeaderOffsetAt]),
                load_big<uint32_t>(&bytes[kTypeAt])};
}

class FixedVhd final : public DiskImage {
 public:
  FixedVhd(ImageFile& file, uint64_t disk_bytes) : file_(file), disk_bytes_(disk_bytes) {}
  [[nodiscard]] uint64_t disk_bytes() const override { return disk_bytes_; }
  [[nodiscard]] Result<bool> read(uint64_t offset, MutableBytes to) override {
    TRY(file_.read(offset, to));
    return true;
  }
  [[nodiscard]] uint64_t next_data(uint64_t offset) const override {
    return file_.next_data(offset);
  }

 private:
  ImageFile& file_;
  const uint64_t disk_bytes_;
};

class DynamicVhd final : public DiskImage {
 public:
  DynamicVhd(ImageFile& file, uint64_t disk_bytes, uint64_t block_bytes,
             std::vector<uint32_t> blocks)
      : file_(file),
        disk_bytes_(disk_bytes),
        block_bytes_(block_bytes),
        bitmap_(round_up(block_bytes / kSectorBytes / 8, kSectorBytes)),
        blocks_(std::move(blocks)) {}
  [[nodiscard]] uint64_t disk_bytes() const override { return disk_bytes_; }
  [[nodiscard]] Result<bool> read(uint64_t offset, MutableBytes to) override {
    return read_sparse(offset, to, block_bytes_,
                       [this](uint64_t block, uint64_t inside, MutableBytes part) -> Result<bool> {
                         if (blocks_[block] == kNoBlock) return false;
                         TRY(read_block(blocks_[block], inside, part));
                         return true;
                       });
  }
  [[nodiscard]] uint64_t next_data(uint64_t offset) const override {
    uint64_t block = offset / block_bytes_;
    while (block < blocks_.size() && blocks_[block] == kNoBlock) ++block;
    return std::max(offset, block * block_bytes_);
  }

 private:
  // Sectors that the block's bitmap does not name were never written.
  [[nodiscard]] Status read_block(uint32_t sector, uint64_t inside, MutableBytes to) {
    const uint64_t file_offset = sector * kSectorBytes;
    if (file_offset + bitmap_.size() + inside + to.size() > file_.size_bytes()) {
      return bad_vhd("a block lies behind its end");
    }
    if (known_bitmap_ != sector) {
      known_bitmap_ = kNoBlock;
      TRY(file_.read(file_offset, bitmap_));
      known_bitmap_ = sector;
    }
    TRY(file_.read(file_offset + bitmap_.size() + inside, to));
    for (size_t at = 0; at < to.size(); at += kSectorBytes) {
      const size_t bit = (inside + at) / kSectorBytes;
      if ((std::to_integer<uint32_t>(bitmap_[bit / 8]) >> (7 - bit % 8) & 1) != 0) continue;
      std::ranges::fill(to.subspan(at, kSectorBytes), std::byte{0});
    }
    return {};
  }

  ImageFile& file_;
  const uint64_t disk_bytes_;
  const uint64_t block_bytes_;
  ByteVector bitmap_;
  uint32_t known_bitmap_ = kNoBlock;  // the sector of the block whose bitmap is cached
  const std::vector<uint32_t> blocks_;
};

Result<std::unique_ptr<DiskImage>> open_dynamic(ImageFile& file, const Footer& footer,
                                                bool ends_in_footer) {
  ByteVector header(kHeaderBytes);
  if (footer.header_at > file.size_bytes() ||
      file.size_bytes() - footer.header_at < header.size()) {
    return bad_vhd("it has no header");
  }
  TRY(file.read(footer.header_at, header));
  if (!as_text(header).starts_with(kHeaderCookie) ||
      load_big<uint32_t>(&header[kHeaderSumAt]) != checksum(header, kHeaderSumAt)) {
    return bad_vhd("the checksum of its header is wrong");
  }
  const auto table_at = load_big<uint64_t>(&header[kTableOffsetAt]);
  const uint64_t block_bytes = load_big<uint32_t>(&header[kBlockSizeAt]);
  const bool power = block_bytes != 0 && (block_bytes & (block_bytes - 1)) == 0;
  if (!power || block_bytes < kSectorBytes || block_bytes > kBlockBytesMax) {
    return bad_vhd(fmt::format("its blocks have {} bytes", block_bytes));
  }
  // Table entries beyond the disk's last block are ignored.
  const uint64_t entries = (footer.size_bytes + block_bytes - 1) / block_bytes;
  if (entries > kTableEntriesMax) {
    return Error(Code::kUnsupported,
                 fmt::format("the blocks of the VHD are too small: {} bytes", block_bytes));
  }
  const uint64_t table_bytes = entries * sizeof(uint32_t);
  if (entries > load_big<uint32_t>(&header[kEntriesAt]) || table_at > file.size_bytes() ||
      table_bytes > file.size_bytes() - table_at) {
    return bad_vhd("its table of blocks is too short");
  }
  ByteVector table(table_bytes);
  TRY(file.read(table_at, table));
  std::vector<uint32_t> blocks(entries);
  uint64_t used = table_at + table_bytes;
  for (size_t i = 0; i < entries; ++i) {
    blocks[i] = load_big<uint32_t>(&table[i * sizeof(uint32_t)]);
    if (blocks[i] == kNoBlock) continue;
    used = std::max(used, blocks[i] * kSectorBytes + kSectorBytes + block_bytes);
  }
  // Early programs wrote footers of 511 bytes.
  if (!ends_in_footer && used + kFooterBytes - 1 > file.size_bytes()) {
    return bad_vhd("it is cut short");
  }
  return std::unique_ptr<DiskImage>(
      std::make_unique<DynamicVhd>(file, footer.size_bytes, block_bytes, std::move(blocks)));
}

}  // namespace

Result<std::unique_ptr<DiskImage>> open_vhd(ImageFile& file) {
  const uint64_t end = file.size_bytes();
  if (end < kFooterBytes) return bad_vhd("it is too short");
  ByteVector bytes(kFooterBytes);
  TRY(file.read(end - kFooterBytes, bytes));
  std::optional<Footer> footer = footer_of(bytes);
  const bool ends_in_footer = footer.has_value();
  if (!footer) {
    // A dynamic VHD has a copy of the footer at its start.
    TRY(file.read(0, bytes));
    footer = footer_of(bytes);
  }
  if (!footer) return Error(Code::kCorrupt, "the file is no VHD, or one that is cut short");
  if (footer->size_bytes == 0 || footer->size_bytes % kSectorBytes != 0 ||
      footer->size_bytes > kVhdBytesMax) {
    return bad_vhd(fmt::format("a disk of {} bytes", footer->size_bytes));
  }
  if (footer->type == kDynamic) return open_dynamic(file, *footer, ends_in_footer);
  if (footer->type != kFixed) {
    return Error(Code::kUnsupported,
                 "the VHD needs other files, as a differencing disk does; merge them first");
  }
  if (footer->size_bytes > end - kFooterBytes) return bad_vhd("it is shorter than its disk");
  return std::unique_ptr<DiskImage>(std::make_unique<FixedVhd>(file, footer->size_bytes));
}

}  // namespace strata::image
