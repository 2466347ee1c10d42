// The Ring on one io_uring. liburing stays behind its .cc file.
#pragma once

#include <memory>

#include "common/runtime/ring/ring.h"

namespace strata::ring {

// kUnsupported, with what to change, where the kernel or a container refuses io_uring.
[[nodiscard]] Result<std::unique_ptr<Ring>> make_uring_ring(RingOptions options);

}  // namespace strata::ring
