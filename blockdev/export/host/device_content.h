// Probes a block device for a filesystem, partition table or other blkid signature, and mounts it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"

namespace strata::host {

struct DeviceContent {
  std::string type;             // "ext4", "LVM2_member"; empty: nothing known
  bool filesystem = false;      // `type` names a filesystem
  std::string partition_table;  // "gpt", "dos"; empty: none
  uint64_t block_bytes = 0;     // the least that the filesystem reads or writes; 0: not known
};

// offset: where on the device to look. A device that cannot be read is an error, never blank.
[[nodiscard]] Result<DeviceContent> content_of(const std::string& device, uint64_t offset = 0);

inline constexpr uint32_t kSectorBytesUsual = 512;
inline constexpr uint32_t kSectorBytesLarge = 4096;

// The size of sectors that the device must have for its partition table to make sense, since tables
// count in sectors. The device's own if nothing speaks against that.
[[nodiscard]] Result<uint32_t> sector_bytes_for(const std::string& device);
// kConflict if that is less than the device's own: its partitions are then missing or misplaced.
[[nodiscard]] Status check_table_fits(const std::string& device);

// Registers the device's partitions with the kernel, if it has not found them itself, and makes
// their nodes.
void find_partitions(const std::string& device);

inline constexpr std::string_view kLvmType = "LVM2_member";
inline constexpr std::string_view kLuksType = "crypto_LUKS";

// What follows the name of a disk or partition of that type; empty unless it is LVM or LUKS.
[[nodiscard]] std::string container_advice(std::string_view type, const std::string& device,
                                           bool read_only);

// A sentence for the device, or each of its partitions, that holds LVM or LUKS which is not open,
// with the command that opens it.
[[nodiscard]] std::vector<std::string> unopened_containers(const std::string& device,
                                                           bool read_only);

// Whether the filesystem on that folder takes no writes, whatever its device does.
[[nodiscard]] bool is_mounted_read_only(const std::string& folder);

// What a read-only mount does if it fails, and the filesystem has a journal.
enum class Journal : uint8_t {
  kMayIgnore,  // tries again without the journal
  kRequired,   // fails with kNeedsReplayReason
};
inline constexpr std::string_view kNeedsReplayReason = "needs_replay";

// Mounts the filesystem of the device, or of its only partition that has one. Works even if a
// filesystem with the same UUID is mounted, as after restoring a snapshot. Returns a notice for the
// user, or an empty string. kConflict if there is no filesystem, or more than one.
[[nodiscard]] Result<std::string> mount_device(const std::string& device, const std::string& folder,
                                               bool read_only, Journal journal);

}  // namespace strata::host
