// AttachJob: the steps of one attach or detach. Each step is recorded before it leaves state in the
// kernel.
//
// Thread rule: one thread.
#pragma once

#include <sys/types.h>

#include <memory>
#include <optional>
#include <string>

#include "blockdev/export/host/attachment.h"
#include "blockdev/export/host/device_content.h"
#include "blockdev/export/host/unmount.h"
#include "common/base/result.h"
#include "common/base/unique_fd.h"
#include "common/runtime/io/file_system.h"
#include "strata/attach/attach_ublk.h"
#include "strata/base/nbd_address.h"
#include "strata/routes/volumes.h"

namespace strata::app {

// Checks the user's privileges. With ublk the server creates the device, and mount reports by
// itself that it needs root.
[[nodiscard]] Status check_attach_rights(const std::string& method);

class AttachJob {
 public:
  AttachJob(io::FileSystem& files, std::string data, std::string volume)
      : files_(files), store_(files, data), data_(std::move(data)), volume_(std::move(volume)) {}
  // Locks out other attaches and detaches of the volume for the life of this object.
  [[nodiscard]] Status begin();
  // The record of an earlier attach.
  [[nodiscard]] const std::optional<host::Attachment>& known() const noexcept { return known_; }
  // Takes what this job has just made as the record.
  void remember(const host::Attachment& attachment) {
    known_ = attachment;
    made_here_ = true;
  }
  // Stores that as the record, with nothing in the kernel.
  [[nodiscard]] Status save_undone(host::Attachment undone);
  // Whether the device exists and is connected to the server. A successful read proves neither: the
  // page cache serves reads long after the server died. `shown`: the server's JSON for the volume.
  // kBusy while the process that serves its file is stopped; kConflict while the device is in use
  // and its file is not seen from here.
  [[nodiscard]] Result<bool> alive(const routes::Volume& shown) const;
  // Creates the device and its partitions. Appends remarks for the user to `why`.
  [[nodiscard]] Status connect(host::Attachment& attachment, const UblkOptions& options,
                               uint32_t volume_sector_bytes, std::string& why);
  // Mounts `device`, the attachment's or one of its partitions, on an empty folder, which is
  // created if missing. Returns what host::mount_device() does.
  [[nodiscard]] Result<std::string> mount(host::Attachment& attachment, const std::string& device,
                                          const std::string& folder, host::Journal journal);
  // Undoes every step. `force` does so even if the device is in use: only for a dead device.
  // A record with an image stays, with host::kNoMethod.
  [[nodiscard]] Status undo(bool force);
  // Records an undone attachment again, without a device, unless there is a newer record. The next
  // attach needs its mount, and detach the file that its volume was made for.
  void keep_for_later(host::Attachment undone);

 private:
  [[nodiscard]] Status connect_once(host::Attachment& attachment, const UblkOptions& options,
                                    uint32_t sector_bytes, std::string& why);
  [[nodiscard]] Status connect_fuse(host::Attachment& attachment, const std::string& name,
                                    uint32_t sector_bytes);
  [[nodiscard]] Status connect_nbd(host::Attachment& attachment, const NbdAddress& server,
                                   const std::string& name, uint32_t sector_bytes);
  [[nodiscard]] Status unmount(const std::string& device, const std::string& folder, bool force);
  // Unmounts all filesystems of a dead device.
  [[nodiscard]] Status unmount_dead(const std::string& device);
  [[nodiscard]] Status unmount_served_file();
  // kConflict if an unmount of the device's filesystems would take another filesystem.
  [[nodiscard]] Status check_nothing_mounted_over(const std::string& device);
  // Whether a mount is that of a broken attachment of this server. It has nothing to lose, and
  // `attach` mounts it again.
  [[nodiscard]] host::MountTest is_broken_volume();
  // Undoes the recorded mount if it is still of that device: the folder may have another by now.
  // kConflict if any mount of the device lies under another filesystem.
  [[nodiscard]] Status unmount_recorded(const std::string& device, bool force);
  // Whether the recorded device is still this attachment's. force: as for undo().
  [[nodiscard]] bool owns_recorded_device(bool force) const;
  // The note tells the kernel's NBD connection from any later one of the same device, without a
  // read, which may block.
  [[nodiscard]] std::string connection_note_path() const;
  [[nodiscard]] Status note_connection(const std::string& device);
  [[nodiscard]] bool has_noted_connection() const;
  // Whether the server has ended, or has no connection of the attachment. kBusy if it runs and does
  // not respond.
  [[nodiscard]] Result<bool> is_connection_lost() const;
  // Disconnects the NBD device if its connection is the noted one and lost. Returns it open if it
  // is still in use, so that its number cannot go to another disk.
  [[nodiscard]] Result<UniqueFd> fail_lost_requests();
  [[nodiscard]] Status undo_ublk(bool force);
  // Whether the recorded attachment holds a lease. `shown`: the server's JSON for the volume.
  [[nodiscard]] bool connected(const routes::Volume& shown) const;
  [[nodiscard]] bool server_responds() const;
  [[nodiscard]] Status release_device(const std::string& device, bool force);
  // The FUSE process exits when the server has released the volume.
  [[nodiscard]] Status wait_for_file_server();
  // The process that serves the file if a signal or a debugger keeps it stopped, else 0.
  [[nodiscard]] pid_t stopped_file_server() const;
  // The server may have missed the disconnects, and would keep the volume leased.
  void end_connections() const;
  [[nodiscard]] Status finish_undo();
  [[nodiscard]] std::string log_end() const;

  io::FileSystem& files_;
  host::AttachmentStore store_;
  const std::string data_;
  const std::string volume_;
  std::unique_ptr<io::FileLock> lock_;
  std::optional<host::Attachment> known_;
  bool made_here_ = false;  // known_ is not from an earlier command
};

}  // namespace strata::app
