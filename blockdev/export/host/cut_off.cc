// cut_off_attachment(): the filesystem shutdown ioctl, with unmounting as the fallback.
#include "blockdev/export/host/cut_off.h"

#include <fcntl.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <cerrno>

#include "blockdev/export/host/attachment.h"
#include "blockdev/export/host/command.h"
#include "blockdev/export/host/device_use.h"
#include "common/base/strings.h"
#include "common/base/unique_fd.h"

namespace strata::host {
namespace {

// Source: ioctl_xfs_goingdown(2). ext4 and F2FS use the same numbers.
constexpr unsigned long kShutDownFilesystem = _IOR('X', 125, uint32_t);
constexpr uint32_t kWithoutFlush = 2;

// Shuts the filesystem down, or else unmounts it. True if it is no longer accessible.
bool shut_down_mount(const std::string& point, const MountTest& is_own) {
  if (!leads_to(point, is_own)) return false;
  UniqueFd root(open(point.c_str(), O_RDONLY | O_CLOEXEC));
  if (!root.valid() && errno == EIO) return true;
  uint32_t how = kWithoutFlush;
  if (root.valid() && ioctl(root.get(), kShutDownFilesystem, &how) == 0) return true;
  root.reset();
  return unmount_lazily(point, is_own).ok() && !leads_to(point, is_own);
}

}  // namespace

std::vector<std::string> cut_off_attachment(io::FileSystem& files, const std::string& data,
                                            const std::string& volume,
                                            const std::vector<std::string>& tokens) {
  AttachmentStore store(files, data);
  const auto known = store.load(volume);
  if (!known.ok() && !tokens.empty()) {
    // Earlier versions kept the record for root alone. The kernel tells of a loop device anyway.
    std::vector<std::string> points;
    for (const std::string& loop : loops_over(store.disk_path(volume))) {
      for (std::string& point : mounts_of(loop)) points.push_back(std::move(point));
    }
    return points;
  }
  if (!known.ok() || !*known || (*known)->device.empty()) return {};
  const Attachment& one = **known;
  const auto is_its = [&](const std::string& token) { return one.token.starts_with(token); };
  // If the device is still readable, its name has been reused for another volume.
  if (std::ranges::none_of(tokens, is_its) || is_readable(one.device)) return {};
  const auto lock = store.lock(volume);
  std::vector<std::string> points = mounts_of(one.device);
  if (!lock.ok()) return points;
  const MountTest is_own = is_mount_on(one.device);
  std::erase_if(points, [&](const std::string& point) { return shut_down_mount(point, is_own); });
  // An unmount also takes the device's own mounts below it.
  const std::vector<std::string> left = mounts_of(one.device);
  std::erase_if(points, [&](const std::string& point) { return !is_one_of(point, left); });
  std::vector<std::string> devices = partitions_of(one.device);
  devices.push_back(one.device);
  for (const std::string& device : devices) (void)run_command({"blockdev", "--flushbufs", device});
  return points;
}

}  // namespace strata::host
