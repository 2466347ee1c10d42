// Disk images in memory: a file to read, and a disk to write one of.
#pragma once

#include <algorithm>

#include "blockdev/device/image/disk_image.h"
#include "common/base/check.h"
#include "common/base/zeros.h"

namespace strata::testing {

class MemoryImage final : public image::ImageFile {
 public:
  explicit MemoryImage(ByteVector bytes) : bytes_(std::move(bytes)) {}
  [[nodiscard]] uint64_t size_bytes() const override { return bytes_.size(); }
  [[nodiscard]] Status read(uint64_t offset, MutableBytes to) override {
    CHECK(offset <= bytes_.size() && to.size() <= bytes_.size() - offset, "read past the end");
    std::ranges::copy(Bytes(bytes_).subspan(offset, to.size()), to.begin());
    return {};
  }

 private:
  const ByteVector bytes_;
};

class MemoryContent final : public image::DiskContent {
 public:
  explicit MemoryContent(ByteVector disk) : disk_(std::move(disk)) {}
  [[nodiscard]] uint64_t disk_bytes() const override { return disk_.size(); }
  [[nodiscard]] bool has(uint64_t piece) const override { return !is_zero(part(piece)); }
  [[nodiscard]] Status read(uint64_t piece, MutableBytes to) override {
    const Bytes from = part(piece);
    std::ranges::copy(from, to.begin());
    std::ranges::fill(to.subspan(from.size()), std::byte{0});
    return {};
  }

 private:
  [[nodiscard]] Bytes part(uint64_t piece) const {
    const uint64_t offset = piece * image::kPieceBytes;
    return Bytes(disk_).subspan(offset, std::min(image::kPieceBytes, disk_.size() - offset));
  }
  const ByteVector disk_;
};

}  // namespace strata::testing
