// Follows partitions and loop devices downwards, by sysfs and the loop driver.
#include "blockdev/device/guard/disk_stack.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/loop.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "blockdev/device/guard/mount_table.h"
#include "common/base/parse.h"
#include "common/base/unique_fd.h"

namespace strata::guard {
namespace {

constexpr size_t kStackLayersMax = 16;
constexpr uint64_t kSysfsSectorBytes = 512;

std::string sysfs_folder(dev_t number) {
  return fmt::format("/sys/dev/block/{}:{}", major(number), minor(number));
}

std::string sysfs_line(const std::filesystem::path& file) {
  std::string line;
  std::getline(std::ifstream(file), line);
  return line;
}

// The devices that are listed in a folder of sysfs and have that file.
std::vector<Disk> devices_in(const std::string& folder, const char* file) {
  std::vector<Disk> found;
  std::error_code gone;
  for (std::filesystem::directory_iterator entry(folder, gone), end; !gone && entry != end;
       entry.increment(gone)) {
    if (sysfs_line(entry->path() / file).empty()) continue;
    const std::optional<dev_t> number = device_number(sysfs_line(entry->path() / "dev"));
    if (number) found.push_back(Disk::of_device(*number));
  }
  return found;
}

bool is_mount_point(const std::string& path) {
  struct statx info{};
  return statx(AT_FDCWD, path.c_str(), AT_STATX_DONT_SYNC, 0, &info) == 0 &&
         (info.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
}

std::optional<Disk> behind_loop(const Disk& loop) {
  const std::string path = loop.attribute("loop/backing_file");
  if (path.empty()) return std::nullopt;
  // The path may be of another mount namespace, so ask the driver. But that waits for the file's
  // FUSE process, which may be stopped: the file of an attached volume is a mount point.
  if (is_mount_point(path) || !loop.is_at(loop.path)) return Disk::at(path);
  const UniqueFd fd(open(loop.path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  loop_info64 info{};
  if (!fd.valid() || ioctl(fd.get(), LOOP_GET_STATUS64, &info) != 0) return Disk::at(path);
  if (info.lo_rdevice != 0) return Disk::of_device(info.lo_rdevice);
  return Disk{.number = info.lo_device, .inode = info.lo_inode, .path = path};
}

}  // namespace

std::optional<Disk> Disk::at(const std::string& path) {
  struct statx info{};
  if (statx(AT_FDCWD, path.c_str(), AT_STATX_DONT_SYNC, STATX_TYPE | STATX_INO, &info) != 0) {
    return std::nullopt;
  }
  if (S_ISBLK(info.stx_mode)) {
    return Disk{makedev(info.stx_rdev_major, info.stx_rdev_minor), 0, path};
  }
  if (!S_ISREG(info.stx_mode)) return std::nullopt;
  return Disk{makedev(info.stx_dev_major, info.stx_dev_minor), info.stx_ino, path};
}

Disk Disk::of_device(dev_t number) {
  std::error_code unknown;
  const std::filesystem::path folder = std::filesystem::read_symlink(sysfs_folder(number), unknown);
  return {number, 0, "/dev/" + folder.filename().string()};
}

bool Disk::is_at(const std::string& name) const {
  const std::optional<Disk> there = at(name);
  return there && is(*there);
}

std::string Disk::attribute(const std::string& name) const {
  return is_device() ? sysfs_line(sysfs_folder(number) + "/" + name) : "";
}

std::vector<Disk> Disk::partitions() const {
  return devices_in(sysfs_folder(number), "partition");
}

std::vector<Disk> Disk::holders() const {
  return devices_in(sysfs_folder(number) + "/holders", "dev");
}

DiskStack DiskStack::of(const Disk& top) {
  DiskStack out{.layers = {top}};
  const auto number_in = [&out](const char* name) {
    return parse_u64(out.layers.back().attribute(name)).value_or(0);
  };
  if (const uint64_t sectors = number_in("size"); sectors != 0) {
    out.end = sectors * kSysfsSectorBytes;
  }
  while (out.layers.size() < kStackLayersMax) {
    const Disk& upper = out.layers.back();
    const std::optional<dev_t> whole =
        upper.is_partition() ? device_number(upper.attribute("../dev")) : std::nullopt;
    const std::optional<Disk> lower = whole ? Disk::of_device(*whole) : behind_loop(upper);
    if (!lower) break;
    const uint64_t offset =
        whole ? number_in("start") * kSysfsSectorBytes : number_in("loop/offset");
    out.begin += offset;
    if (out.end != UINT64_MAX) out.end += offset;
    out.layers.push_back(*lower);
  }
  return out;
}

bool DiskStack::overlaps(const DiskStack& other) const {
  return layers.back().is(other.layers.back()) && begin < other.end && other.begin < end;
}

bool DiskStack::has(const Disk& disk) const {
  return std::ranges::any_of(layers, [&](const Disk& layer) { return layer.is(disk); });
}

std::vector<Disk> loop_devices() {
  return devices_in("/sys/block", "loop/backing_file");
}

}  // namespace strata::guard
