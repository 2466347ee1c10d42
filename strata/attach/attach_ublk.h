// Attaches and detaches volumes through ublk, with the server as the device's driver.
#pragma once

#include <cstdint>
#include <string>

#include "blockdev/export/host/attachment.h"
#include "common/base/result.h"
#include "common/runtime/io/file_system.h"

namespace strata::app {

struct UblkOptions {
  uint32_t queues = 0;  // 0: as many as fit the host
  bool copy = false;    // copy data even where zero-copy is possible
};

// What this kernel lacks for ublk; empty: nothing that can be seen from here.
[[nodiscard]] std::string missing_ublk_support();

// Has the data folder's server create the volume's device, and returns its path. Appends remarks
// for the user to `why`.
[[nodiscard]] Result<std::string> connect_ublk(const std::string& data,
                                               const host::Attachment& attachment,
                                               const UblkOptions& options, uint32_t sector_bytes,
                                               std::string& why);

// The volume's device, if both the server's list and the kernel have it; else empty. After a
// reboot, the device in an attachment's record may belong to someone else.
[[nodiscard]] Result<std::string> find_ublk(io::FileSystem& files, const std::string& data,
                                            const std::string& volume);

// Removes the device, if any. kConflict while it is in use, unless `force` is set. Without a server
// it is removed through the kernel, and its waiting I/O fails.
[[nodiscard]] Status release_ublk(io::FileSystem& files, const std::string& data,
                                  const std::string& volume, bool force);

}  // namespace strata::app
