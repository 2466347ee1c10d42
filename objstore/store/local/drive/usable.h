// Tests whether a drive's folder is usable, and tells transient errors from a failed drive.
// Transient are a read-only filesystem, missing permission, a file where the folder should be, a
// full disk, and a lack of file descriptors. Such a drive waits, and rejoins when it is usable
// (objstore/store/local/members/return_monitor.h).
//
// Thread rule: any thread, one that may block.
#pragma once

#include <string>

#include "common/base/result.h"
#include "common/runtime/io/file_system.h"

namespace strata::drive {

// Writes, flushes, reads and removes a small file in a drive's folder. The folder must hold a
// drive: nothing is written to anything else at that path.
[[nodiscard]] Status check_usable(io::FileSystem& files, const std::string& path);

// Whether an error from opening this drive can clear without an operator's decision. A device error
// qualifies unless opening the folder or a test write also fails with kIo.
[[nodiscard]] bool is_transient(const Error& error, io::FileSystem& files, const std::string& path);

}  // namespace strata::drive
