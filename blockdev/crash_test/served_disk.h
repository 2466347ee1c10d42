// ServedDisk: a disk as an NBD export on a Unix socket and, for root, as a mounted filesystem:
//
//   filesystem -> loop device (direct I/O) -> FUSE file (direct I/O) -> NBD -> the disk
//
// Nothing below the filesystem caches. A loop device has no FUA, so the kernel sends a write and
// then a flush instead.
//
// Thread rule: one thread.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <thread>

#include "blockdev/crash_test/recording.h"
#include "blockdev/device/export_table.h"
#include "blockdev/export/host/nbd_connection.h"
#include "blockdev/export/nbd/server.h"

namespace strata::crash_test {

// The temporary folder of one run, and what is in it.
struct WorkFolder {
  [[nodiscard]] static Result<WorkFolder> create();
  // For runs without a mount: creates a plain folder at the mount point, so that a command's `cd`
  // does not fail and leave it running in the user's own folder.
  [[nodiscard]] Status make_plain_folder() const;
  // Releases all mounts and loop devices under this folder.
  void release_mounts() const;
  void remove() const;

  [[nodiscard]] std::string mount_point() const { return path + "/mnt"; }
  [[nodiscard]] std::string disk_file() const { return path + "/disk"; }
  [[nodiscard]] std::string attic() const { return path + "/attic"; }
  [[nodiscard]] std::string disk_marks() const { return path + "/disk-marks"; }
  [[nodiscard]] std::string trace_error() const { return path + "/trace-error"; }
  [[nodiscard]] std::string socket() const { return path + "/nbd"; }
  [[nodiscard]] std::string marks() const { return path + "/marks"; }
  [[nodiscard]] std::string steps() const { return path + "/steps"; }
  [[nodiscard]] std::string file_list() const { return path + "/files"; }
  [[nodiscard]] std::string output() const { return path + "/output"; }
  [[nodiscard]] std::string scratch() const { return path + "/scratch"; }
  [[nodiscard]] std::string nbd_uri() const;

  std::string path;
};

// Why this process cannot mount a disk; empty if it can.
[[nodiscard]] std::string why_cannot_mount();

class ServedDisk final : public device::ExportTable {
 public:
  // Both outlive it.
  ServedDisk(device::BlockDevice& disk, const WorkFolder& folder) : disk_(disk), folder_(folder) {}
  // Unmounts, and closes all connections.
  ~ServedDisk() override;
  ServedDisk(const ServedDisk&) = delete;
  ServedDisk& operator=(const ServedDisk&) = delete;

  // Setup steps: call them in this order, as far as needed.
  [[nodiscard]] Status listen();
  [[nodiscard]] Status attach();
  [[nodiscard]] Status make_filesystem(const VolumeSpec& volume) const;
  // kUnsupported if the kernel lacks the filesystem.
  [[nodiscard]] Status mount(const VolumeSpec& volume) const;
  // Whether any client has asked for the disk.
  [[nodiscard]] bool was_used() const noexcept { return used_; }

  [[nodiscard]] std::vector<device::ExportInfo> exports() const override;
  [[nodiscard]] Result<std::unique_ptr<device::ExportLease>> lease_for(
      std::string_view name, std::string_view /*client*/) override;

 private:
  [[nodiscard]] Status show_as_file();

  device::BlockDevice& disk_;
  const WorkFolder& folder_;
  metrics::Registry registry_;
  std::atomic<bool> used_ = false;
  std::unique_ptr<nbd::Server> server_;
  std::optional<host::NbdConnection> connection_;
  std::thread fuse_;
  Status fuse_result_;  // may be read once fuse_ended_ is set
  std::atomic<bool> fuse_ended_ = false;
  std::string loop_;
};

}  // namespace strata::crash_test
