// Image format detection, dispatch by format, and the raw reader and writer.
#include "blockdev/device/image/disk_image.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "blockdev/device/image/qcow2.h"
#include "blockdev/device/image/vhd.h"
#include "blockdev/device/image/vhd_layout.h"
#include "blockdev/device/image/vmdk.h"
#include "blockdev/device/image/vmdk_descriptor.h"
#include "common/base/parse.h"

namespace strata::image {
namespace {

// Signatures of formats that would otherwise be mistaken for raw disks.
struct ForeignMagic {
  std::string_view name;
  size_t offset = 0;
  std::string_view mark;
};
constexpr std::array kForeignMarks = {ForeignMagic{"qcow2", 0, kQcow2Magic},
                                      ForeignMagic{"VHDX", 0, "vhdxfile"},
                                      ForeignMagic{"VDI", 64, "\x7f\x10\xda\xbe"},
                                      ForeignMagic{"QED", 0, {"QED\0", 4}},
                                      ForeignMagic{"Parallels", 0, "WithoutFreeSpace"},
                                      ForeignMagic{"Parallels", 0, "WithouFreSpacExt"},
                                      ForeignMagic{"gzip", 0, "\x1f\x8b\x08"},
                                      ForeignMagic{"xz", 0, "\xfd\x37zXZ"},
                                      ForeignMagic{"zstd", 0, "\x28\xb5\x2f\xfd"},
                                      ForeignMagic{"bzip2", 0, "BZh"},
                                      ForeignMagic{"zip", 0, "PK\x03\x04"},
                                      ForeignMagic{"tar", 257, "ustar"}};

class RawImage final : public DiskImage {
 public:
  explicit RawImage(ImageFile& file) : file_(file) {}
  [[nodiscard]] uint64_t disk_bytes() const override {
    return round_up(file_.size_bytes(), kSectorBytes);
  }
  [[nodiscard]] Result<bool> read(uint64_t offset, MutableBytes to) override {
    // The file may end in a partial sector.
    const uint64_t there = std::min<uint64_t>(to.size(), file_.size_bytes() - offset);
    TRY(file_.read(offset, to.first(there)));
    std::ranges::fill(to.subspan(there), std::byte{0});
    return true;
  }
  [[nodiscard]] uint64_t next_data(uint64_t offset) const override {
    return file_.next_data(offset);
  }

 private:
  ImageFile& file_;
};

class RawWriter final : public ImageWriter {
 public:
  explicit RawWriter(DiskContent& disk) : disk_(disk), piece_(kPieceBytes) {}
  [[nodiscard]] std::optional<uint64_t> size_bytes() const override { return disk_.disk_bytes(); }
  [[nodiscard]] Result<Bytes> next() override {
    const uint64_t offset = next_ * kPieceBytes;
    if (offset >= disk_.disk_bytes()) return Bytes();
    if (disk_.has(next_)) {
      TRY(disk_.read(next_, piece_));
      zeroed_ = false;
    } else if (!zeroed_) {
      std::ranges::fill(piece_, std::byte{0});
      zeroed_ = true;
    }
    ++next_;
    return Bytes(piece_).first(std::min<uint64_t>(kPieceBytes, disk_.disk_bytes() - offset));
  }

 private:
  DiskContent& disk_;
  ByteVector piece_;
  bool zeroed_ = true;
  uint64_t next_ = 0;
};

}  // namespace

std::optional<Format> format_of(std::string_view name) {
  const std::string plain = ascii_lower(name);
  for (const Format one : {Format::kRaw, Format::kVhd, Format::kVmdk}) {
    if (plain == ascii_lower(format_name(one))) return one;
  }
  return std::nullopt;
}

std::string_view format_name(Format format) noexcept {
  return codec::json_name(format);
}

Result<Format> detect_format(ImageFile& file, std::string_view name) {
  if (file.size_bytes() == 0) return Error(Code::kCorrupt, "the image is empty");
  ByteVector first(std::min(kSectorBytes, file.size_bytes()));
  ByteVector last(first.size());
  TRY(file.read(0, first));
  TRY(file.read(file.size_bytes() - last.size(), last));
  const std::string_view head = as_text(first);
  if (head.starts_with("KDMV") || begins_vmdk_descriptor(head)) return Format::kVmdk;
  if (head.starts_with(vhd::kFooterCookie) ||
      as_text(last).find(vhd::kFooterCookie) ==
          round_up(file.size_bytes(), kSectorBytes) - file.size_bytes()) {
    return Format::kVhd;  // the last sector begins as a footer, whole or cut
  }
  for (const ForeignMagic& one : kForeignMarks) {
    if (head.size() < one.offset || !head.substr(one.offset).starts_with(one.mark)) continue;
    return Error(Code::kUnsupported,
                 fmt::format("it is a {} file; unpack it or convert it to raw first", one.name));
  }
  return ascii_lower(name).ends_with(".vhd") ? Format::kVhd : Format::kRaw;
}

Result<std::unique_ptr<DiskImage>> open_image(Format format, ImageFile& file) {
  Result<std::unique_ptr<DiskImage>> out = Error(Code::kCorrupt, "the image is empty");
  if (file.size_bytes() == 0) return out;
  if (format == Format::kVhd) {
    out = open_vhd(file);
  } else if (format == Format::kVmdk) {
    out = open_vmdk(file);
  } else {
    out = std::unique_ptr<DiskImage>(std::make_unique<RawImage>(file));
  }
  if (out.ok() && (*out)->disk_bytes() > kDiskBytesMax) {
    return Error(
        Code::kTooLarge,
        fmt::format("the disk in the image has {} bytes, more than 64 TiB", (*out)->disk_bytes()));
  }
  return out;
}

Result<std::unique_ptr<ImageWriter>> write_image(Format format, DiskContent& disk,
                                                 RandomSource& random) {
  if (format == Format::kVhd) return write_vhd(disk, random);
  if (format == Format::kVmdk) return write_vmdk(disk);
  return std::unique_ptr<ImageWriter>(std::make_unique<RawWriter>(disk));
}

}  // namespace strata::image
