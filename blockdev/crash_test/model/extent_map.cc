// ExtentMap: splitting and replacing extents.
#include "blockdev/crash_test/model/extent_map.h"

namespace strata::crash_test {

ExtentMap::Pieces::iterator ExtentMap::split_at(uint64_t offset) {
  const auto after = pieces_.lower_bound(offset);
  if (after == pieces_.begin()) return after;
  auto& [start, piece] = *std::prev(after);
  const uint64_t kept = offset - start;
  if (kept >= piece.length) return after;
  const Piece rest{piece.length - kept, piece.position + kept, piece.file};
  piece.length = kept;
  return pieces_.emplace_hint(after, offset, rest);
}

void ExtentMap::map(uint64_t offset, const Piece& piece) {
  if (piece.length == 0) return;
  unmap(offset, piece.length);
  pieces_.emplace(offset, piece);
}

void ExtentMap::unmap(uint64_t offset, uint64_t length) {
  const auto first = split_at(offset);
  pieces_.erase(first, split_at(offset + length));
}

ExtentMap::Pieces::const_iterator ExtentMap::first_from(uint64_t offset) const {
  const auto after = pieces_.upper_bound(offset);
  if (after == pieces_.begin()) return after;
  const auto before = std::prev(after);
  return offset - before->first < before->second.length ? before : after;
}

}  // namespace strata::crash_test
