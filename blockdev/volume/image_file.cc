// Validates image files, and holds their locks.
#include "blockdev/volume/image_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>

#include "blockdev/device/guard/in_use.h"
#include "blockdev/volume/catalog.h"
#include "common/base/strings.h"

namespace strata::volume {
namespace {

Result<FoundDevice> probe_image_file(const std::string& path) {
  struct stat info{};
  if (stat(path.c_str(), &info) != 0) return errno_error(errno, "looking for the image " + path);
  if (S_ISREG(info.st_mode))
    return FoundDevice{.identity = {}, .size_bytes = static_cast<uint64_t>(info.st_size)};
  return Error(Code::kInvalidArgument, "volume_image",
               path + " is not a file; a block device is given with --device");
}

}  // namespace

Status check_image_path(std::string_view path) {
  if (path.starts_with('/') && path.size() <= kDevicePathBytesMax &&
      path.find('\0') == std::string_view::npos) {
    return {};
  }
  return Error(Code::kInvalidArgument, "volume_image",
               fmt::format("an image is given by its absolute path, of at most {} bytes",
                           kDevicePathBytesMax));
}

Status check_image_format(const DeviceReference& image) {
  constexpr size_t kWordBytesMax = 64;
  const auto is_word = [](const std::string& text) {
    return text.size() <= kWordBytesMax && std::ranges::all_of(text, is_alphanumeric);
  };
  const bool needs_format = image.kind == DiskKind::kOverlaidImage || !image.named_files.empty();
  if (is_word(image.format) && is_word(image.named_files) && (image.is_served() || !needs_format)) {
    return {};
  }
  return Error(Code::kInvalidArgument, "volume_image",
               "the format of the image is missing, or it or the digest of its files is malformed");
}

Status check_image_size(uint64_t size_bytes) {
  if (size_bytes >= kVolumeBytesMin && size_bytes <= kVolumeBytesMax &&
      size_bytes % kImageSectorBytes == 0) {
    return {};
  }
  return Error(Code::kInvalidArgument, "volume_size",
               fmt::format("it has {} bytes, and a disk has whole sectors of {} bytes, from 4 KiB "
                           "to 64 TiB; pad it with `truncate -s %4096`, or use `strata volume "
                           "import`",
                           size_bytes, kImageSectorBytes));
}

Result<FoundDevice> probe_disk(HostDevices& devices, const DeviceReference& disk) {
  return disk.is_image() ? probe_image_file(disk.path) : devices.probe(disk.path);
}

Result<std::unique_ptr<ImageLock>> ImageLock::take(const DeviceReference& image) {
  const bool writes = !image.read_only();
  const int mode = writes ? O_RDWR : O_RDONLY;
  UniqueFd file(open(image.path.c_str(), mode | O_CLOEXEC | O_NONBLOCK));
  if (!file.valid()) {
    const int cause = errno;
    Error error = errno_error(cause, "the server cannot open " + image.path);
    if (writes && (cause == EACCES || cause == EROFS)) error.message += "; try --read-only";
    return error;
  }
  const guard::Use use = writes ? guard::Use::kWrite : guard::Use::kRead;
  Status unused = guard::check_not_in_use(image.path, image.path, use);
  if (unused.ok()) unused = guard::lock_disk(file.get(), image.path, use);
  if (unused.ok()) return std::unique_ptr<ImageLock>(new ImageLock(std::move(file)));
  return Error(unused.error().code, "volume_image",
               unused.error().message + "; an image has one writer or many readers");
}

bool ImageLock::holds(const std::string& path) const {
  struct stat held{};
  struct stat named{};
  return fstat(file_.get(), &held) == 0 && stat(path.c_str(), &named) == 0 &&
         held.st_dev == named.st_dev && held.st_ino == named.st_ino;
}

}  // namespace strata::volume
