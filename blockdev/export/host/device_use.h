// Finds the users of a host block device: mounts, stacked devices and processes.
//
// Users of its partitions, and of LVM, device mapper or RAID devices stacked on them, count too.
// Devices are compared by number, so the name or link by which one was opened does not matter.
//
// Thread rule: from any thread.
#pragma once

#include <string>
#include <vector>

#include "blockdev/export/host/unmount.h"
#include "common/base/result.h"

namespace strata::host {

// Whether the device itself, not its page cache, can serve a read.
[[nodiscard]] bool is_readable(const std::string& device);
// The loop devices over that file.
[[nodiscard]] std::vector<std::string> loops_over(const std::string& file);
// Whether something is mounted exactly there. The path has no symbolic links.
[[nodiscard]] bool is_mounted(const std::string& point);
// The partitions that the kernel has of the device: "/dev/loop0p1".
[[nodiscard]] std::vector<std::string> partitions_of(const std::string& device);
// Whether a mount is of the device, of one of its partitions or of a device stacked on it.
[[nodiscard]] MountTest is_mount_on(const std::string& device);
// The mount points of the device, its partitions and the devices stacked on it.
[[nodiscard]] std::vector<std::string> mounts_of(const std::string& device);
// Processes that have a file below the folder open: "1234 (postgres)". At most kHoldersMax.
inline constexpr size_t kHoldersMax = 10;
[[nodiscard]] std::vector<std::string> holders_of(const std::string& folder);
// The same for the filesystems on the device, also after a lazy unmount.
[[nodiscard]] std::vector<std::string> filesystem_users_of(const std::string& device);

// The commands that remove the LVM, LUKS, device mapper and RAID devices stacked on the device, in
// the order to run them.
[[nodiscard]] std::vector<std::string> closing_commands(const std::string& device);

// kConflict, naming the user and the remedy, if the device or one stacked on it is mounted, used as
// swap, part of LVM or RAID, or open. `claim` also tries an exclusive open, which finds mounts in
// other containers; do not set it for an unserved device, where the open would block. With `claim`,
// a program has two seconds to close the device.
[[nodiscard]] Status check_unused(const std::string& device, bool claim);

// "a, b"
[[nodiscard]] std::string joined(const std::vector<std::string>& words);

}  // namespace strata::host
