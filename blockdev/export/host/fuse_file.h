// Exposes an NBD export as a single FUSE file, to back a loop device.
//
// Requests are forwarded as they arrive and complete in any order, so a volume sees the queue depth
// of its users. Nothing is cached. nbdfuse cannot do this: it needs a thread for each request in
// flight, has ten at most, and version 1.14 aborts on concurrent requests.
#pragma once

#include <string>

#include "blockdev/export/host/nbd_connection.h"
#include "common/base/result.h"

namespace strata::host {

// Mounts the export over the file `path`, as root, and returns when it is unmounted. Once the
// connection has ended every request fails with EIO.
[[nodiscard]] Status serve_as_file(const NbdConnection& disk, const std::string& path);

}  // namespace strata::host
