// Sends one blocking driver command that is too large for a Ring's entries, over a temporary
// io_uring with 128-byte entries.
//
// For rare commands that may take long, such as a driver's control commands. Any thread.
#pragma once

#include <cstdint>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::ring {

inline constexpr size_t kWideCommandBytesMax = 80;

// Sends the command and waits for the driver's result, however long that takes: a number, or
// -errno. kUnsupported where there is no io_uring, or one older than Linux 5.19.
[[nodiscard]] Result<int32_t> wide_command(int fd, uint32_t number, Bytes bytes) noexcept;

}  // namespace strata::ring
