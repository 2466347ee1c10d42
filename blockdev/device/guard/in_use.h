// The one guard that decides whether a block device or an image file is in use.
//
// A device is in use if the kernel refuses an exclusive open: it or a partition is mounted in any
// mount namespace, is swap, or is part of device mapper or RAID. The guard adds what that misses:
// loop devices over the same bytes, programs that have a device open for writing, swap files, and
// the locks of QEMU and Strata, also on the file behind a loop device. Devices and files are
// compared by number, so links and other nodes make no difference.
//
// A program that takes no lock on an image file, such as dd, is seen only while it keeps writing.
// Without root, the devices and processes that the user may not look at are not seen.
//
// Thread rule: any thread; calls block.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <string>

#include "common/base/result.h"

namespace strata::guard {

enum class Use : uint8_t {
  kCopy,   // reads it once: only what may be writing to it now conflicts
  kRead,   // serves it read-only: an idle loop device that could write later conflicts too
  kWrite,  // every other user conflicts
};

// kConflict, naming the user, if the file or device at `path` is in use. name: for messages. Call
// it before opening a device exclusively. Only kCopy heeds a server's writer lock on the disk
// itself: a volume waits for that (blockdev/device/file/writer_lock.h).
[[nodiscard]] Status check_not_in_use(const std::string& path, const std::string& name, Use use);

// The part of that which lock_disk() cannot keep out of an image file: loop devices and swap.
[[nodiscard]] Status check_not_mounted(const std::string& path, Use use);

// kConflict if a regular file has been written since fstat gave `before`.
[[nodiscard]] Status check_not_written(int fd, const std::string& name, const struct stat& before);

// Takes the locks that keep out QEMU's programs, other volumes and, of a file, flock. They last
// until the file is closed. kConflict if another holds them. A filesystem without locks passes.
[[nodiscard]] Status lock_disk(int fd, const std::string& name, Use use);

// Whether a program has locked the regular file with flock, or as QEMU does.
[[nodiscard]] bool is_locked(const std::string& path);

}  // namespace strata::guard
