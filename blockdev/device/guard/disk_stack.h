// Which bytes a block device or a file shows. A partition shows a part of its disk, and a loop
// device a part of a file or of another device. Devices of device mapper and RAID end the search:
// they claim what is below them, so the kernel keeps others out.
//
// Thread rule: any thread.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace strata::guard {

// A block device or a regular file, whatever link or node leads to it.
struct Disk {
  dev_t number = 0;  // of the block device, or of the file's filesystem
  ino_t inode = 0;   // 0: it is a block device
  std::string path;  // may be missing here, or be another file: see is_at()

  // Nullopt if the path is neither. Does not wait for a FUSE or NFS server.
  [[nodiscard]] static std::optional<Disk> at(const std::string& path);
  // With the kernel's name for it as its path.
  [[nodiscard]] static Disk of_device(dev_t number);

  [[nodiscard]] bool is_device() const noexcept { return inode == 0; }
  [[nodiscard]] bool is(const Disk& other) const noexcept {
    return number == other.number && inode == other.inode;
  }
  [[nodiscard]] bool is_at(const std::string& name) const;

  // Of a device: the first line of one of its files in sysfs; empty if there is none.
  [[nodiscard]] std::string attribute(const std::string& name) const;
  [[nodiscard]] bool is_partition() const { return !attribute("partition").empty(); }
  [[nodiscard]] std::vector<Disk> partitions() const;
  // The devices of device mapper or RAID that are made of it.
  [[nodiscard]] std::vector<Disk> holders() const;
};

struct DiskStack {
  std::vector<Disk> layers;  // the disk itself, and then what is below it
  uint64_t begin = 0;        // the bytes of the lowest layer that the first shows
  uint64_t end = UINT64_MAX;

  [[nodiscard]] static DiskStack of(const Disk& top);
  [[nodiscard]] bool overlaps(const DiskStack& other) const;
  [[nodiscard]] bool has(const Disk& disk) const;
};

// The loop devices that have a file, in all mount namespaces.
[[nodiscard]] std::vector<Disk> loop_devices();

}  // namespace strata::guard
