// Host block devices as backing storage for volumes: probing, identifying and claiming them.
//
// A device is identified by its kernel attributes, never by its path alone: after a reboot another
// disk may be /dev/sdb. Only the volume's clients write to a device.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "common/runtime/io/file_system.h"

namespace strata::volume {

inline constexpr size_t kDevicePathBytesMax = 512;
inline constexpr size_t kDeviceIdentityBytesMax = 256;

// External backing storage of a volume: a block device, or an image file of the user
// (image_file.h). Writes to a kOverlaidImage go to a temporary file, and end with the server.
enum class DiskKind : uint8_t { kDevice, kImage, kReadOnlyImage, kOverlaidImage };

// Where a volume's device is, and which one it is.
struct DeviceReference {
  std::string path;      // absolute; of a device printable ASCII without spaces
  std::string identity;  // "wwid:naa.5000c500a1b2c3d4/start:2048"; an image has none
  DiskKind kind = DiskKind::kDevice;
  // Of a ServedImage: "qcow2" and so on. Empty: the file's bytes are the disk's.
  std::string format = {};
  // A digest of the other files that the image may name; empty: none.
  std::string named_files = {};

  [[nodiscard]] bool is_served() const noexcept { return !format.empty(); }
  [[nodiscard]] bool is_image() const noexcept { return kind != DiskKind::kDevice; }
  [[nodiscard]] bool read_only() const noexcept { return kind == DiskKind::kReadOnlyImage; }
  friend bool operator==(const DeviceReference&, const DeviceReference&) = default;
};

struct FoundDevice {
  std::string identity;
  uint64_t size_bytes = 0;
};

struct ClaimedDevice {
  FoundDevice found;
  std::unique_ptr<io::File> file;  // closing it gives the claim back
};

// Access to the host's block devices; an interface so that tests need no root. Any thread; calls
// block.
class HostDevices {
 public:
  virtual ~HostDevices() = default;
  // kNotFound, kPermissionDenied; kInvalidArgument if the path is not a block device; kUnsupported
  // if the device has no stable identity.
  [[nodiscard]] virtual Result<FoundDevice> probe(const std::string& path) = 0;
  // Probes the device, opens it read-write, and claims it exclusively as mount does. kConflict if
  // it, or a part of it, is mounted or already claimed.
  [[nodiscard]] virtual Result<ClaimedDevice> claim(const std::string& path, bool direct) = 0;
};

class SystemDevices final : public HostDevices {
 public:
  explicit SystemDevices(io::FileSystem& files) : files_(files) {}
  [[nodiscard]] Result<FoundDevice> probe(const std::string& path) override;
  [[nodiscard]] Result<ClaimedDevice> claim(const std::string& path, bool direct) override;

 private:
  io::FileSystem& files_;
};

// An identity that survives a reboot, read from /sys/dev/block/MAJOR:MINOR: the UUID of LVM, device
// mapper or RAID, the WWID, the serial number, or a loop device's backing file. For a partition:
// its disk's identity and its start. Empty if there is none.
[[nodiscard]] std::string device_identity(const std::string& sysfs_folder);

// Whether two volumes on devices of these identities would share bytes: one disk, or a disk and a
// partition of it.
[[nodiscard]] bool devices_overlap(std::string_view one, std::string_view other) noexcept;

// For an invalid path: kInvalidArgument, stating the rule.
[[nodiscard]] Status check_device_path(std::string_view path);
[[nodiscard]] bool is_device_text(std::string_view text, size_t bytes_max) noexcept;

// kConflict, with the position, if the device holds data. Up to 256 MiB it is read whole. Of a
// larger one this reads samples, and 16 MiB at each end, where filesystems and partition tables
// have their signatures.
[[nodiscard]] Status check_device_blank(io::File& device, uint64_t size_bytes,
                                        const std::string& path);

// kCorrupt if the device is not the one that was referred to, or has become smaller.
[[nodiscard]] Status check_same_device(const DeviceReference& wanted, uint64_t size_bytes,
                                       const FoundDevice& found);

}  // namespace strata::volume
