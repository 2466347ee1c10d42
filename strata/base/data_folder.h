// The data folder's lock and layout.
//
//   server.lock        held by the running server; server.pid holds its process id
//   control.sock       the control API, for the other commands
//   nbd.sock           volumes over a Unix socket, unless --nbd-socket names another path
//   volumes/           the volume catalogue
//   volumes.known/     a copy of each volume's metadata (blockdev/volume/known_volumes.h)
//   keys               master keys of encrypted objects, unless --kms-key-file names another file
//   snapshot-uploads/  legacy; moved into the store (blockdev/volume/snapshot/uploads.h)
//   vhost-user.json    volumes that are virtual machines' disks (vhost_exports.h)
//   instances.json     other machines that volumes are attached to
//                      (blockdev/export/registry/instances.h)
//   image-tasks.json   legacy; moved into the store (blockdev/api/image_tasks/image_tasks.h)
//   workers            the operator's worker settings (common/runtime/worker/settings.h)
//   testing            marks a folder only ever used with --testing (strata/serve/testing_mark.h)
//   reset.begun        a reset has not ended; the next start finishes it
//   clock              how far the clock was advanced (common/runtime/io/movable_clock.h)
//   started-in         the working directory of a temporary server (find_server.h)
//   compare/           reports of comparisons that were started in the web console
//   drives.used        the drives of the last start (strata/serve/used_drives.h)
//   drive1/ ...        the drives, unless --drive names others
#pragma once

#include <memory>
#include <string>

#include "common/base/result.h"
#include "common/runtime/io/file_system.h"

namespace strata::app {

inline constexpr std::string_view kDataInUseReason = "data_in_use";

[[nodiscard]] std::string control_socket_path(const std::string& data);
[[nodiscard]] std::string volumes_path(const std::string& data);
[[nodiscard]] std::string workers_path(const std::string& data);
[[nodiscard]] std::string server_lock_path(const std::string& data);
// Whether a server has ever used the folder.
[[nodiscard]] bool is_data_folder(io::FileSystem& files, const std::string& folder);
// A stopping server removes server.pid after it has closed its ports and drives.
[[nodiscard]] bool has_pid_file(io::FileSystem& files, const std::string& data);
// Whether the process that server.pid names exists.
[[nodiscard]] bool has_running_server(io::FileSystem& files, const std::string& data);

// Held while the server runs. The kernel drops it when the process dies, so nothing that a killed
// server leaves behind keeps the next one from starting.
class DataFolder {
 public:
  // Makes the folder (mode 0700) if it is missing, takes its lock and writes the process id.
  // kConflict with the reason kDataInUseReason and the other server's process id, if another holds
  // it.
  [[nodiscard]] static Result<std::unique_ptr<DataFolder>> open(io::FileSystem& files,
                                                                const std::string& data,
                                                                int64_t process_id);
  ~DataFolder();
  DataFolder(const DataFolder&) = delete;
  DataFolder& operator=(const DataFolder&) = delete;

 private:
  DataFolder(io::FileSystem& files, std::string data, std::unique_ptr<io::FileLock> lock);
  io::FileSystem& files_;
  std::string data_;
  std::unique_ptr<io::FileLock> lock_;
};

}  // namespace strata::app
