// QemuDisk: the disk of an ImageChain, read by qemu-img.
//
// Thread rule: one thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "blockdev/device/image/data_map.h"
#include "blockdev/export/host/image_chain.h"

namespace strata::host {

class QemuDisk final : public image::DiskImage {
 public:
  // folder: for temporary files.
  [[nodiscard]] static Result<std::unique_ptr<QemuDisk>> open(ImageChain chain, std::string folder);

  [[nodiscard]] uint64_t disk_bytes() const override { return disk_bytes_; }
  // Each call runs qemu-img once: it is meant for a few sectors, such as a partition table.
  [[nodiscard]] Result<bool> read(uint64_t offset, MutableBytes to) override;
  // Writes that range of the disk to the start of a file of zeroes in `folder`.
  [[nodiscard]] Status copy_to(const UnnamedFile& target, const std::string& folder,
                               uint64_t offset, uint64_t length) const;

 private:
  QemuDisk(ImageChain chain, std::string folder)
      : chain_(std::move(chain)), folder_(std::move(folder)) {}
  [[nodiscard]] Status copy_range(image::DiskRange range, const UnnamedFile& target,
                                  const std::string& folder, uint64_t target_offset) const;

  const ImageChain chain_;
  const std::string folder_;
  uint64_t disk_bytes_ = 0;
  std::vector<image::DiskRange> data_;  // the rest of the disk is zeroes
};

}  // namespace strata::host
