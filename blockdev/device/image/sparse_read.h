// Reads from a sparse image that stores its disk in fixed-size pieces; absent ones read as zeroes.
#pragma once

#include <algorithm>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::image {

// As DiskImage::read. read_piece: (piece, offset in it, part of `to`) -> Result<bool>; false if the
// piece is absent, and then it has touched nothing.
template <typename ReadPiece>
[[nodiscard]] Result<bool> read_sparse(uint64_t offset, MutableBytes to, uint64_t piece_bytes,
                                       const ReadPiece& read_piece) {
  bool any = false;
  for (size_t at = 0; at < to.size();) {
    const uint64_t inside = (offset + at) % piece_bytes;
    const MutableBytes part =
        to.subspan(at, std::min<uint64_t>(to.size() - at, piece_bytes - inside));
    TRY_ASSIGN(const bool there, read_piece((offset + at) / piece_bytes, inside, part));
    if (there && !any) std::ranges::fill(to.first(at), std::byte{0});
    if (!there && any) std::ranges::fill(part, std::byte{0});
    any = any || there;
    at += part.size();
  }
  return any;
}

}  // namespace strata::image
