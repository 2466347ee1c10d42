// DiskMap: splitting and replacing extents, and reading through the map.
#include "blockdev/crash_test/disk_map.h"

#include <algorithm>

namespace strata::crash_test {

DiskMap::Pieces::iterator DiskMap::split_at(uint64_t offset) {
  const auto after = pieces_.lower_bound(offset);
  if (after == pieces_.begin()) return after;
  auto& [start, piece] = *std::prev(after);
  const uint64_t kept = offset - start;
  if (kept >= piece.length) return after;
  const Piece rest{piece.length - kept, piece.position + kept, piece.file};
  piece.length = kept;
  return pieces_.emplace_hint(after, offset, rest);
}

void DiskMap::apply(int file, const Entry& entry, uint64_t offset, uint64_t length) {
  const auto first = split_at(offset);
  const auto after = pieces_.erase(first, split_at(offset + length));
  if (entry.kind != EntryKind::kWrite) return;
  pieces_.emplace_hint(after, offset, Piece{length, entry.position + offset - entry.offset, file});
}

Status DiskMap::read(uint64_t offset, MutableBytes into) const {
  std::memset(into.data(), 0, into.size());
  const uint64_t end = offset + into.size();
  auto at = pieces_.upper_bound(offset);
  if (at != pieces_.begin()) --at;
  for (; at != pieces_.end() && at->first < end; ++at) {
    const auto& [start, piece] = *at;
    const uint64_t from = std::max(start, offset);
    const uint64_t to = std::min(start + piece.length, end);
    if (from >= to) continue;
    TRY(read_exactly(piece.file, piece.position + from - start,
                     into.subspan(from - offset, to - from)));
  }
  return {};
}

}  // namespace strata::crash_test
