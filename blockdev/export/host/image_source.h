// ImageSource: fetches, validates and copies the disk image that a volume is imported from.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "blockdev/export/host/qemu_disk.h"

namespace strata::host {

struct ImageOptions {
  std::string format = "auto";  // or one of image_format_names()
  uint32_t partition = 0;       // 0: the whole disk
  // Whether the files of this host that the image names are read, with the rights of the user who
  // gave the command. Only for a file that this user named; it has no effect on a URL or an
  // archive.
  bool follow_references = false;
  bool while_in_use = false;        // copies files and devices even while they are being written
  uint32_t mbr_sector_bytes = 512;  // an MBR does not say what it counts in
};

class ImageSource {
 public:
  // source: a file, or a URL (http, https), which is downloaded. Compressed files and tar archives
  // are unpacked. All use temporary files in the data folder. kUnsupported for other archives, for
  // references that are not followed, and where qemu-img is needed and missing; kCorrupt for an
  // image that is damaged or cut short; kConflict if one of its files is being written.
  [[nodiscard]] static Result<ImageSource> open(const std::string& source,
                                                const ImageOptions& options,
                                                const std::string& data);

  // Writes the disk or its partition into a file of zeroes in `folder`. Damage may be found only
  // now.
  [[nodiscard]] Status copy_to(const UnnamedFile& target, const std::string& folder) const;
  // Of the disk or its partition; whole sectors.
  [[nodiscard]] uint64_t disk_bytes() const noexcept { return length_; }
  // The files of this host that are read because the image names them.
  [[nodiscard]] const std::vector<std::string>& other_files() const noexcept {
    return other_files_;
  }

 private:
  ImageSource() = default;
  // Puts a file of the user behind the guard.
  [[nodiscard]] Status admit(const std::shared_ptr<LocalImage>& file, const ImageOptions& options);
  [[nodiscard]] Status check_no_writer() const;
  [[nodiscard]] Status copy_disk(const UnnamedFile& target, const std::string& folder) const;
  [[nodiscard]] Status unpack(NamedImage image, const ImageOptions& options,
                              const std::string& data);
  [[nodiscard]] Status open_disk(const NamedImage& image, const std::string& format,
                                 const OpenReference& open_reference, const std::string& data);
  [[nodiscard]] Status choose_range(uint32_t partition, uint32_t mbr_sector_bytes);

  std::string source_;  // as the user gave it
  std::shared_ptr<LocalImage> file_;
  std::unique_ptr<image::DiskImage> built_in_;  // reads file_; null: qemu_ does
  std::unique_ptr<QemuDisk> qemu_;
  std::vector<std::string> other_files_;
  std::vector<std::shared_ptr<LocalImage>> locked_;
  uint64_t offset_ = 0;  // of the range of the disk that is copied
  uint64_t length_ = 0;
};

// The formats of ImageOptions, without "auto".
[[nodiscard]] std::vector<std::string> image_format_names();

}  // namespace strata::host
