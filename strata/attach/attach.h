// Attaches a volume as a block device of this host, and detaches it.
//
//   ublk   the server is the device's driver, and takes it up again after a restart
//   nbd    the kernel's own NBD client, through nbd-client
//   fuse   a process of ours shows the volume as a file, and a loop device makes a disk of that
//
// All are idempotent, and clean up after a server or a program that was killed.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "blockdev/export/host/attachment.h"
#include "blockdev/volume/catalog.h"
#include "common/base/codec/json_fields.h"
#include "common/base/result.h"
#include "strata/attach/attach_ublk.h"

namespace strata::app {

struct AttachRequest {
  std::string data;
  std::string volume;
  std::string method = "auto";
  bool read_only = false;
  std::string mkfs;   // "ext4" or "xfs": make a filesystem, if the volume is blank
  std::string mount;  // mount it there
  UblkOptions ublk = {};
  uint32_t partition = 0;  // the one for mkfs and mount; 0: the whole disk, or its one filesystem
  bool writable = false;   // fail if it would be read-only
  bool by_file = false;  // the user named the file: unless raw, it is read-only without `writable`
};

struct Attached {
  host::Attachment attachment;
  std::string why;                              // why this method
  bool already = false;                         // it was attached before
  std::optional<std::string> partition_device;  // of the partition that was asked for
  std::optional<std::string> uri;               // the NBD address, if there is no device
  std::optional<std::string> data;              // the data folder of its private server
  std::vector<std::string> notes;               // what the user should know, a sentence each
  JSON_FIELDS(Attached, attachment.volume, required(attachment.device), attachment.method,
              attachment.read_only, attachment.mount, why, already, attachment.copy,
              partition_device, uri, data, omit_empty(notes))
};

// The reason of an error that says why this user cannot make a block device on this host.
inline constexpr std::string_view kNoDeviceReason = "no_device";
// Such an error, if it can be foreseen.
[[nodiscard]] Status check_device_possible(const std::string& method);

// Returns `wanted` if this host supports it, or the best method for "auto"; kUnsupported says what
// is missing. no_ublk: why ublk is unavailable, if that is already known.
[[nodiscard]] Result<std::string> choose_method(const std::string& wanted, std::string& why,
                                                std::string no_ublk = {});

// kConflict if somebody else writes to the volume, if a mount point is taken, or if the volume is
// to get a filesystem and is not blank.
[[nodiscard]] Result<Attached> attach_volume(io::FileSystem& files, const AttachRequest& request);

// True if it was attached. While it is in use: kConflict saying by what, and it stays attached.
// The record of a volume that was made for an image stays, until the caller has deleted the volume.
[[nodiscard]] Result<bool> detach_volume(io::FileSystem& files, const std::string& data,
                                         const std::string& volume);

// A warning with the repair command, if the volume's device has lost its connection; else empty. A
// server restart breaks every method but ublk.
[[nodiscard]] std::string broken_attachment(io::FileSystem& files, const std::string& data,
                                            const volume::VolumeInfo& volume);

// A volume whose device is mounted or otherwise in use, for the warning when the server stops.
struct VolumeInUse {
  std::string volume;
  std::string device;
  std::string use;     // "mounted on /srv/db"
  std::string advice;  // the consequence, and what to do
};
[[nodiscard]] std::vector<VolumeInUse> attached_in_use(io::FileSystem& files,
                                                       const std::string& data);

}  // namespace strata::app
