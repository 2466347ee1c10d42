// ImageSource: fetches, validates and copies the disk image that a volume is imported from.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "blockdev/device/image/disk_image.h"
#include "blockdev/export/host/unnamed_file.h"
#include "common/base/result.h"

namespace strata::host {

class ImageSource {
 public:
  // source: a file, or a URL (http, https), which is downloaded. Compressed files are unpacked.
  // Both use temporary files in the data folder. format: "raw", "qcow2", "vhd", "vmdk", or "auto"
  // to detect it. kUnsupported for other formats, archives, and images that need other files;
  // kCorrupt for one that is damaged or cut short.
  [[nodiscard]] static Result<ImageSource> open(const std::string& source,
                                                const std::string& format, const std::string& data);

  // Writes the disk into a file of zeroes in `folder`. Damage may be found only now.
  [[nodiscard]] Status copy_to(const UnnamedFile& target, const std::string& folder) const;
  [[nodiscard]] uint64_t disk_bytes() const noexcept { return disk_bytes_; }

 private:
  ImageSource() = default;
  [[nodiscard]] Status unpack(const std::string& data, bool by_magic_alone);
  [[nodiscard]] Status examine(const std::string& format);
  [[nodiscard]] Status inspect_with_qemu(const std::string& format);

  std::string source_;  // as the user gave it
  std::string name_;    // source_ without a URL query or compression suffix
  std::string path_;
  std::optional<UnnamedFile> own_;  // the downloaded or unpacked copy
  std::unique_ptr<image::ImageFile> file_;
  std::unique_ptr<image::DiskImage> disk_;  // of a VHD or VMDK; null: qemu-img reads it
  std::string format_;                      // as qemu-img calls it
  uint64_t disk_bytes_ = 0;
};

// kUnsupported, with the advice to import it, if the file is an image of another format or packed.
[[nodiscard]] Status check_raw_image(const std::string& path);

}  // namespace strata::host
