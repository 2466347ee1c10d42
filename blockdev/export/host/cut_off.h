// Shuts down an attached volume's filesystems after a power cut, so that this host's page cache
// cannot show data that the volume has lost.
#pragma once

#include <string>
#include <vector>

#include "common/runtime/io/file_system.h"

namespace strata::host {

// `tokens` are prefixes of the tokens of the attachments that were connected at the cut. If the
// volume's attachment matches, shuts down the filesystems on its device, so that all access fails,
// and drops the device's cache. A filesystem that cannot be shut down is unmounted, unless
// another is mounted over or inside it. Returns the mount points that still work, as they do if the
// caller is not root.
[[nodiscard]] std::vector<std::string> cut_off_attachment(io::FileSystem& files,
                                                          const std::string& data,
                                                          const std::string& volume,
                                                          const std::vector<std::string>& tokens);

}  // namespace strata::host
