// Checks whether a file range is allocated, so that a write to it needs no new blocks.
#pragma once

#include <cstdint>

namespace strata::device {

// Whether the filesystem has blocks for the whole range; false if it cannot tell. Cheap: reads
// metadata only.
[[nodiscard]] bool is_allocated(int fd, uint64_t offset, uint64_t length) noexcept;

}  // namespace strata::device
