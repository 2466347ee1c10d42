// Raw image files of the user as the disks of volumes, served in place.
//
// The file is locked for as long as the volume exists, in two ways: with flock, and with the byte
// locks by which QEMU's programs keep each other from writing one image. A program that takes no
// lock, such as dd, is not kept out.
//
// Thread rule: any thread; calls block.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "blockdev/volume/host_device.h"
#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::volume {

inline constexpr uint64_t kImageSectorBytes = 512;

// kInvalidArgument unless the path is absolute and at most kDevicePathBytesMax long.
[[nodiscard]] Status check_image_path(std::string_view path);
// kInvalidArgument unless `format` and `named_files` have the form that the metadata can hold.
[[nodiscard]] Status check_image_format(const DeviceReference& image);
// As check_volume_size, but an image may end at any sector.
[[nodiscard]] Status check_image_size(uint64_t size_bytes);

// Probes the device or image file that is now at the reference's path.
[[nodiscard]] Result<FoundDevice> probe_disk(HostDevices& devices, const DeviceReference& disk);

class ImageLock {
 public:
  // kConflict if another volume, a program or a loop device writes to the file; for a volume that
  // writes, also if one of them needs the file to stay as it is.
  [[nodiscard]] static Result<std::unique_ptr<ImageLock>> take(const DeviceReference& image);
  // False if another file has taken the path.
  [[nodiscard]] bool holds(const std::string& path) const;

 private:
  explicit ImageLock(UniqueFd file) : file_(std::move(file)) {}
  const UniqueFd file_;
};

}  // namespace strata::volume
