// The table of filesystems, and their command lines for mkfs and mount.
#include "blockdev/crash_test/filesystems.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <fstream>

#include "common/base/strings.h"

namespace strata::crash_test {
namespace {

constexpr auto kFilesystems = std::to_array<Filesystem>({{"btrfs", 128 * kMiB, "btrfs-progs"},
                                                         {"ext4", 16 * kMiB, "e2fsprogs"},
                                                         {"xfs", 300 * kMiB, "xfsprogs"}});

}  // namespace

const Filesystem* find_filesystem(std::string_view name) {
  const auto* const found = std::ranges::find(kFilesystems, name, &Filesystem::name);
  return found == kFilesystems.end() ? nullptr : found;
}

std::vector<std::string> mkfs_command(const VolumeSpec& volume, const std::string& device) {
  if (volume.filesystem == "btrfs") return {"mkfs.btrfs", "-q", "-K", device};
  // A file's pages stay whole only if the filesystem allocates in units of a sector or more.
  const uint32_t unit = std::max(volume.sector_bytes, 4096U);
  if (volume.filesystem == "xfs") {
    const std::string sector = fmt::format("size={}", std::min(volume.sector_bytes, 4096U));
    return {"mkfs.xfs", "-q", "-K", "-s", sector, "-b", fmt::format("size={}", unit), device};
  }
  // ext4 would otherwise fill its inode tables in the background, in every state anew. Smaller
  // inodes keep whole seconds, too coarse to tell whether the workload has changed a file.
  std::vector<std::string> words = {"mkfs.ext4", "-q",  "-b", "4096",
                                    "-I",        "256", "-E", "nodiscard,lazy_itable_init=0"};
  if (unit > 4096) words.insert(words.end(), {"-O", "bigalloc", "-C", std::to_string(unit)});
  words.push_back(device);
  return words;
}

std::vector<std::string> mount_command(const VolumeSpec& volume, const std::string& device,
                                       const std::string& folder) {
  std::string options = volume.mount_options.empty() ? "" : volume.mount_options + ",";
  // States of one recording have the same UUID, and may be mounted side by side.
  options += volume.filesystem == "xfs" ? "nosuid,nodev,nouuid" : "nosuid,nodev";
  return {"mount", "-n", "-t", volume.filesystem, "-o", options, device, folder};
}

Status check_kernel_has(const VolumeSpec& volume) {
  std::ifstream known("/proc/filesystems");
  for (std::string name; known >> name;) {
    if (name == volume.filesystem) return {};
  }
  if (!known.eof()) return {};  // the list cannot be read, so it proves nothing
  return Error(Code::kUnsupported,
               fmt::format("this kernel has no {0}: /proc/filesystems does not list it; load it "
                           "with 'modprobe {0}', or choose another --fs",
                           volume.filesystem));
}

bool has_mount_option(const VolumeSpec& volume, std::string_view option) {
  return is_one_of(option, split(volume.mount_options, ','));
}

bool barriers_are_off(const VolumeSpec& volume) {
  return has_mount_option(volume, "nobarrier") || has_mount_option(volume, "barrier=0");
}

}  // namespace strata::crash_test
