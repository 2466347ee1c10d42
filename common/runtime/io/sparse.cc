// SEEK_DATA, and the search for blocks of zeroes.
#include "common/runtime/io/sparse.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "common/base/zeros.h"

namespace strata::io {

uint64_t skip_hole(int fd, uint64_t from, uint64_t end) noexcept {
  if (from >= end) return end;
  const off_t data = ::lseek(fd, static_cast<off_t>(from), SEEK_DATA);
  if (data < 0) return errno == ENXIO ? end : from;
  return std::clamp(static_cast<uint64_t>(data), from, end);
}

NonzeroRun next_nonzero_run(Bytes bytes, size_t from, uint64_t file_offset) noexcept {
  const auto skip_blocks = [&](size_t at, bool of_zeroes) {
    while (at < bytes.size()) {
      const size_t length =
          std::min<uint64_t>(bytes.size() - at, kHoleBytes - (file_offset + at) % kHoleBytes);
      if (is_zero(bytes.subspan(at, length)) != of_zeroes) break;
      at += length;
    }
    return at;
  };
  const size_t begin = skip_blocks(from, true);
  return {begin, skip_blocks(begin, false)};
}

}  // namespace strata::io
