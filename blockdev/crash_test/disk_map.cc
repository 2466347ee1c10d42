// DiskMap: applying entries, and reading through the map.
#include "blockdev/crash_test/disk_map.h"

#include <algorithm>

namespace strata::crash_test {

void DiskMap::apply(int file, const Entry& entry, uint64_t offset, uint64_t length) {
  if (entry.kind == EntryKind::kWrite) {
    extents_.map(offset, {length, entry.position + offset - entry.offset, file});
  } else {
    extents_.unmap(offset, length);
  }
}

Status DiskMap::read(uint64_t offset, MutableBytes into) const {
  std::memset(into.data(), 0, into.size());
  const uint64_t end = offset + into.size();
  for (auto at = extents_.first_from(offset); at != extents_.pieces().end() && at->first < end;
       ++at) {
    const auto& [start, piece] = *at;
    const uint64_t from = std::max(start, offset);
    const uint64_t to = std::min(start + piece.length, end);
    TRY(read_exactly(piece.file, piece.position + from - start,
                     into.subspan(from - offset, to - from)));
  }
  return {};
}

}  // namespace strata::crash_test
