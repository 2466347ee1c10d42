// Sends commands to device drivers (IORING_OP_URING_CMD). Only code that talks to a driver needs
// this, so it is not a public member of Ring.
//
// Thread rule: as every method of Ring.
#pragma once

#include <cstdint>

#include "common/base/bytes.h"
#include "common/runtime/ring/ring.h"

namespace strata::ring {

inline constexpr size_t kCommandBytesMax = 16;

// `bytes` is copied during the call. The driver may hold the command indefinitely, and Ring::cancel
// has no effect on it; when the ring is destroyed it is dropped without completing. The result is
// the driver's, or -errno. `address` fills the entry's addr field, for drivers that read it.
void send_command(Ring& ring, Operation& op, int fd, uint32_t number, Bytes bytes,
                  uint64_t address = 0) noexcept;

}  // namespace strata::ring
