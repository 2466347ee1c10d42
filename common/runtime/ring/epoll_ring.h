// The Ring without io_uring: epoll for sockets and other streams, a FilePool for each disk.
#pragma once

#include <memory>

#include "common/runtime/ring/ring.h"

namespace strata::ring {

[[nodiscard]] Result<std::unique_ptr<Ring>> make_epoll_ring();

}  // namespace strata::ring
