// Validates image files, and locks them with flock and QEMU's byte-range locks.
#include "blockdev/volume/image_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <cerrno>
#include <filesystem>
#include <fstream>

#include "blockdev/device/file/byte_lock.h"
#include "blockdev/volume/catalog.h"

namespace strata::volume {
namespace {

// QEMU holds a shared lock on byte 100 + N for each permission N that it uses, and on byte 200 + N
// for each that it grants nobody else.
constexpr off_t kUses = 100;
constexpr off_t kForbids = 200;
constexpr off_t kReading = 0;
constexpr off_t kWriting = 1;
constexpr off_t kResizing = 3;

// Both treat a filesystem without lock support as unlocked.
bool share_byte(int fd, off_t offset) {
  struct flock lock = device::byte_lock(F_RDLCK, offset);
  return fcntl(fd, F_OFD_SETLK, &lock) == 0 || (errno != EAGAIN && errno != EACCES);
}

bool others_hold_byte(int fd, off_t offset) {
  struct flock lock = device::byte_lock(F_WRLCK, offset);
  return fcntl(fd, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

bool lock_image(int fd, bool writes) {
  if (flock(fd, (writes ? LOCK_EX : LOCK_SH) | LOCK_NB) != 0 && errno == EWOULDBLOCK) return false;
  // Lock first and check second, so that two concurrent callers cannot both succeed.
  for (const off_t offset : {kUses + kReading, kForbids + kWriting, kForbids + kResizing}) {
    if (!share_byte(fd, offset)) return false;
  }
  if (writes && (!share_byte(fd, kUses + kWriting) || others_hold_byte(fd, kForbids + kWriting))) {
    return false;
  }
  return !others_hold_byte(fd, kUses + kWriting);
}

std::string first_line_of(const std::filesystem::path& path) {
  std::ifstream file(path);
  std::string line;
  std::getline(file, line);
  return line;
}

// A conflicting loop device over the image, or empty. Loop devices take no file lock.
std::string loop_device_over(const ImageLock& image, bool writes) {
  std::error_code ignored;
  for (const auto& disk : std::filesystem::directory_iterator("/sys/block", ignored)) {
    if (!image.holds(first_line_of(disk.path() / "loop/backing_file"))) continue;
    if (writes || first_line_of(disk.path() / "ro") != "1") {
      return "/dev/" + disk.path().filename().string();
    }
  }
  return {};
}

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
  std::unique_ptr<ImageLock> lock(new ImageLock(std::move(file)));
  std::string user = loop_device_over(*lock, writes);
  if (user.empty() && !lock_image(lock->file_.get(), writes)) user = "another volume or program";
  if (user.empty()) return lock;
  return Error(
      Code::kConflict, "volume_image",
      fmt::format("{} is in use by {}; an image has one writer or many readers", image.path, user));
}

bool ImageLock::holds(const std::string& path) const {
  struct stat held{};
  struct stat named{};
  return fstat(file_.get(), &held) == 0 && stat(path.c_str(), &named) == 0 &&
         held.st_dev == named.st_dev && held.st_ino == named.st_ino;
}

}  // namespace strata::volume
