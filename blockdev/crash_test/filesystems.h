// The filesystems that a crash test can make: their limits, and how each is made and mounted.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "blockdev/crash_test/recording.h"

namespace strata::crash_test {

struct Filesystem {
  std::string_view name;
  uint64_t size_bytes_min = 0;
  std::string_view package;  // has its mkfs
};

// Null for "none" and for an unknown name.
[[nodiscard]] const Filesystem* find_filesystem(std::string_view name);

// These take a volume that has a filesystem.
[[nodiscard]] std::vector<std::string> mkfs_command(const VolumeSpec& volume,
                                                    const std::string& device);
[[nodiscard]] std::vector<std::string> mount_command(const VolumeSpec& volume,
                                                     const std::string& device,
                                                     const std::string& folder);
// kUnsupported if the kernel lacks the filesystem. Ask after a failed mount, which loads modules.
[[nodiscard]] Status check_kernel_has(const VolumeSpec& volume);

[[nodiscard]] bool has_mount_option(const VolumeSpec& volume, std::string_view option);
// Whether the mount options give up the flushes that keep the filesystem itself sound.
[[nodiscard]] bool barriers_are_off(const VolumeSpec& volume);

}  // namespace strata::crash_test
