// Finds the data among the zeroes of a file or a buffer, so that a copy need not touch the rest.
#pragma once

#include <cstdint>

#include "common/base/bytes.h"

namespace strata::io {

// Zeroes are left out in blocks of this size, as most filesystems allocate them.
inline constexpr uint64_t kHoleBytes = 4096;

// The first offset in [from, end) that is in no hole of the file; `end` if there is none. `from` if
// the kernel cannot tell, as for a device or a descriptor of -1. Moves the descriptor's position.
[[nodiscard]] uint64_t skip_hole(int fd, uint64_t from, uint64_t end) noexcept;

struct NonzeroRun {
  size_t begin = 0;
  size_t end = 0;
  [[nodiscard]] size_t size() const noexcept { return end - begin; }
  explicit operator bool() const noexcept { return begin != end; }
};

// The first run of blocks in `bytes`, from index `from` on, that are not all zeroes; empty if there
// is none. file_offset: where `bytes` begin in the file, whose blocks are meant.
[[nodiscard]] NonzeroRun next_nonzero_run(Bytes bytes, size_t from, uint64_t file_offset) noexcept;

}  // namespace strata::io
