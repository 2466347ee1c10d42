// Reads monolithicSparse and streamOptimized VMDK images.
#include "blockdev/device/image/vmdk.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "blockdev/device/image/sparse_read.h"
#include "blockdev/device/image/vmdk_descriptor.h"
#include "blockdev/device/image/vmdk_layout.h"
#include "common/base/codec/zlib.h"
#include "common/base/parse.h"
#include "common/base/zeros.h"

namespace strata::image {
namespace {

constexpr uint64_t kGrainSectorsMax = 2048;  // 1 MiB
constexpr uint64_t kDescriptorBytesMax = 64 * kKiB;
constexpr uint32_t kNoGrain = 0;
constexpr uint32_t kZeroGrain = 1;

Error bad_vmdk(std::string_view what) {
  return {Code::kCorrupt, fmt::format("the VMDK is damaged: {}", what)};
}

Error needs_other_files() {
  return {Code::kUnsupported,
          "the VMDK needs other files; convert it to one that is stream-optimized first"};
}

struct Header {
  uint64_t sectors = 0;
  uint64_t grain_sectors = 0;
  uint64_t descriptor_at = 0;
  uint64_t descriptor_sectors = 0;
  uint64_t directory_at = 0;
  bool packed = false;
};

Result<Header> header_of(Bytes bytes) {
  if (load_little<uint32_t>(bytes.data()) != vmdk::kMagic) {
    return Error(Code::kCorrupt, "the file is no VMDK, or one that is cut short");
  }
  const auto flags = load_little<uint32_t>(&bytes[vmdk::kFlagsAt]);
  Header out{load_little<uint64_t>(&bytes[vmdk::kCapacityAt]),
             load_little<uint64_t>(&bytes[vmdk::kGrainAt]),
             load_little<uint64_t>(&bytes[vmdk::kDescriptorOffsetAt]),
             load_little<uint64_t>(&bytes[vmdk::kDescriptorLengthAt]),
             load_little<uint64_t>(&bytes[vmdk::kDirectoryOffsetAt]),
             (flags & vmdk::kFlagCompressed) != 0};
  if (load_little<uint32_t>(&bytes[vmdk::kTableEntriesAt]) != vmdk::kTableEntries ||
      out.grain_sectors == 0 || out.grain_sectors > kGrainSectorsMax ||
      (out.grain_sectors & (out.grain_sectors - 1)) != 0) {
    return bad_vmdk("its tables have an unknown form");
  }
  if (out.sectors == 0 || out.sectors > kDiskBytesMax / kSectorBytes) {
    return bad_vmdk(fmt::format("a disk of {} sectors", out.sectors));
  }
  if (out.packed && load_little<uint16_t>(&bytes[vmdk::kCompressionAt]) != vmdk::kDeflate) {
    return Error(Code::kUnsupported, "the VMDK is packed in a way that is not known");
  }
  return out;
}

// The embedded descriptor tells whether the image is self-contained.
Status check_descriptor(ImageFile& file, const Header& header) {
  const uint64_t length = header.descriptor_sectors * kSectorBytes;
  if (header.descriptor_sectors > kDescriptorBytesMax / kSectorBytes ||
      length > file.size_bytes() ||
      header.descriptor_at > (file.size_bytes() - length) / kSectorBytes) {
    return bad_vmdk("its description lies outside");
  }
  ByteVector bytes(length);
  TRY(file.read(header.descriptor_at * kSectorBytes, bytes));
  const std::string text = ascii_lower(as_text(bytes));
  const bool whole = text.find("createtype=\"streamoptimized\"") != std::string::npos ||
                     text.find("createtype=\"monolithicsparse\"") != std::string::npos;
  const size_t parent = text.find("parentcid=");
  const bool alone =
      parent == std::string::npos || text.compare(parent, 18, "parentcid=ffffffff") == 0;
  if (whole && alone) return {};
  return needs_other_files();
}

class SparseVmdk final : public DiskImage {
 public:
  SparseVmdk(ImageFile& file, const Header& header, std::vector<uint32_t> directory)
      : file_(file),
        header_(header),
        grain_bytes_(header.grain_sectors * kSectorBytes),
        directory_(std::move(directory)),
        table_(vmdk::kTableEntries * sizeof(uint32_t)),
        grain_(grain_bytes_) {}
  [[nodiscard]] uint64_t disk_bytes() const override { return header_.sectors * kSectorBytes; }
  [[nodiscard]] Result<bool> read(uint64_t offset, MutableBytes to) override {
    return read_sparse(offset, to, grain_bytes_,
                       [this](uint64_t grain, uint64_t inside, MutableBytes part) -> Result<bool> {
                         TRY_ASSIGN(const uint32_t sector, grain_sector(grain));
                         if (sector == kNoGrain || sector == kZeroGrain) return false;
                         TRY(read_grain(sector, inside, part));
                         return true;
                       });
  }
  [[nodiscard]] uint64_t next_data(uint64_t offset) const override {
    const uint64_t covered = grain_bytes_ * vmdk::kTableEntries;
    uint64_t table = offset / covered;
    while (table < directory_.size() && is_empty_table(directory_[table])) ++table;
    return std::max(offset, table * covered);
  }
  // Reads the tables, but no grain. A packed grain that is cut short fails to unpack later.
  [[nodiscard]] Status check_grains_within_file() {
    uint64_t table_bytes = 0;
    for (uint64_t table = 0; table < directory_.size(); ++table) {
      if (directory_[table] == 0) continue;
      // Valid tables do not overlap, so the file's size bounds their total size.
      table_bytes += table_.size();
      if (table_bytes > file_.size_bytes()) return bad_vmdk("its tables overlap");
      if (is_empty_table(directory_[table])) continue;
      const uint64_t first = table * vmdk::kTableEntries;
      for (uint64_t grain = first; grain < first + vmdk::kTableEntries; ++grain) {
        if (grain * grain_bytes_ >= disk_bytes()) break;
        TRY_ASSIGN(const uint32_t sector, grain_sector(grain));
        const uint64_t length = header_.packed
                                    ? vmdk::kGrainMarkerBytes
                                    : std::min(grain_bytes_, disk_bytes() - grain * grain_bytes_);
        if (sector > kZeroGrain && sector * kSectorBytes + length > file_.size_bytes()) {
          return bad_vmdk("it is cut short");
        }
      }
    }
    return {};
  }

 private:
  // Most programs make all tables at once. One that cannot be read is left for read() to report.
  [[nodiscard]] bool is_empty_table(uint32_t sector) const {
    if (sector == 0) return true;
    if (sector == known_table_) return is_zero(table_);
    std::array<std::byte, vmdk::kTableEntries * sizeof(uint32_t)> table{};
    return read_at(sector * kSectorBytes, table).ok() && is_zero(table);
  }
  [[nodiscard]] Result<uint32_t> grain_sector(uint64_t grain) {
    const uint32_t table = directory_[grain / vmdk::kTableEntries];
    if (table == 0) return kNoGrain;
    if (known_table_ != table) {
      known_table_ = 0;
      TRY(read_at(table * kSectorBytes, table_));
      known_table_ = table;
    }
    return load_little<uint32_t>(&table_[grain % vmdk::kTableEntries * sizeof(uint32_t)]);
  }
  [[nodiscard]] Status read_grain(uint32_t sector, uint64_t inside, MutableBytes to) {
    const uint64_t file_offset = sector * kSectorBytes;
    if (!header_.packed) return read_at(file_offset + inside, to);
    if (known_grain_ != sector) {
      known_grain_ = 0;
      TRY(unpack(file_offset));
      known_grain_ = sector;
    }
    std::ranges::copy(Bytes(grain_).subspan(inside, to.size()), to.begin());
    return {};
  }
  [[nodiscard]] Status unpack(uint64_t file_offset) {
    ByteVector packed(vmdk::kGrainMarkerBytes);
    TRY(read_at(file_offset, packed));
    const size_t length = load_little<uint32_t>(&packed[sizeof(uint64_t)]);
    // Incompressible data grows slightly.
    if (length == 0 || length > 2 * grain_bytes_) return bad_vmdk("a grain has no good length");
    packed.resize(length);
    TRY(read_at(file_offset + vmdk::kGrainMarkerBytes, packed));
    const auto got = codec::inflate_zlib(packed, grain_);
    if (!got.ok()) return bad_vmdk("a grain cannot be unpacked");
    std::ranges::fill(MutableBytes(grain_).subspan(*got), std::byte{0});
    return {};
  }
  [[nodiscard]] Status read_at(uint64_t file_offset, MutableBytes to) const {
    if (file_offset > file_.size_bytes() || to.size() > file_.size_bytes() - file_offset) {
      return bad_vmdk("something lies behind its end");
    }
    return file_.read(file_offset, to);
  }

  ImageFile& file_;
  const Header header_;
  const uint64_t grain_bytes_;
  const std::vector<uint32_t> directory_;
  ByteVector table_;
  uint32_t known_table_ = 0;  // the cached table's sector; 0: none
  ByteVector grain_;          // unpacked
  uint32_t known_grain_ = 0;
};

// alone: the file must be the whole disk, not an extent or the child of another.
Result<std::unique_ptr<SparseVmdk>> open_sparse_vmdk(ImageFile& file, bool alone) {
  const uint64_t end = file.size_bytes();
  ByteVector bytes(std::min<uint64_t>(vmdk::kHeaderBytes, end));
  TRY(file.read(0, bytes));
  if (begins_vmdk_descriptor(as_text(bytes))) return needs_other_files();
  if (end < 2 * vmdk::kHeaderBytes) return bad_vmdk("it is too short");
  TRY_ASSIGN(Header header, header_of(bytes));
  if (alone) TRY(check_descriptor(file, header));
  if (header.directory_at == vmdk::kDirectoryAtEnd) {
    // The last sector is a marker, and the one before it the header once more.
    TRY(file.read(end - 2 * bytes.size(), bytes));
    TRY_ASSIGN(const Header footer, header_of(bytes));
    if (footer.sectors != header.sectors || footer.grain_sectors != header.grain_sectors) {
      return bad_vmdk("its end does not fit its beginning");
    }
    header.directory_at = footer.directory_at;
  }
  const uint64_t grains = (header.sectors + header.grain_sectors - 1) / header.grain_sectors;
  const uint64_t tables = (grains + vmdk::kTableEntries - 1) / vmdk::kTableEntries;
  if (tables > kTableEntriesMax) {
    return Error(Code::kUnsupported, fmt::format("the grains of the VMDK are too small: {} sectors",
                                                 header.grain_sectors));
  }
  const uint64_t length = tables * sizeof(uint32_t);
  if (length > end || header.directory_at > (end - length) / kSectorBytes) {
    return bad_vmdk("it has no directory");
  }
  ByteVector raw(length);
  TRY(file.read(header.directory_at * kSectorBytes, raw));
  std::vector<uint32_t> directory(tables);
  for (size_t i = 0; i < tables; ++i) {
    directory[i] = load_little<uint32_t>(&raw[i * sizeof(uint32_t)]);
  }
  return std::make_unique<SparseVmdk>(file, header, std::move(directory));
}

}  // namespace

Result<std::unique_ptr<DiskImage>> open_vmdk(ImageFile& file) {
  TRY_ASSIGN(std::unique_ptr<DiskImage> disk, open_sparse_vmdk(file, true));
  return disk;
}

Result<std::unique_ptr<DiskImage>> open_vmdk_extent(ImageFile& file) {
  TRY_ASSIGN(std::unique_ptr<DiskImage> extent, open_sparse_vmdk(file, false));
  return extent;
}

Status check_sparse_vmdk_complete(ImageFile& file) {
  TRY_ASSIGN(const auto extent, open_sparse_vmdk(file, false));
  return extent->check_grains_within_file();
}

}  // namespace strata::image
