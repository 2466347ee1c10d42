// RangeSet: merges ranges, and coarsens them when there are too many.
#include "blockdev/volume/range_set.h"

#include <algorithm>
#include <utility>

namespace strata::volume {

void RangeSet::join(uint64_t first, uint64_t end) {
  first = round_down(first, block_bytes_);
  end = round_up(end, block_bytes_);
  auto at = ends_.upper_bound(first);
  if (at != ends_.begin() && std::prev(at)->second >= first) --at;
  for (; at != ends_.end() && at->first <= end; at = ends_.erase(at)) {
    first = std::min(first, at->first);
    end = std::max(end, at->second);
  }
  ends_.emplace_hint(at, first, end);
}

void RangeSet::add(ByteRange range) {
  if (range.length == 0) return;
  join(range.offset, range.offset + range.length);
  while (ends_.size() > kRangesMax) {
    block_bytes_ *= 2;
    for (const auto& [first, end] : std::exchange(ends_, {})) join(first, end);
  }
}

void RangeSet::add(const RangeSet& other) {
  for (const auto& [first, end] : other.ends_) add(ByteRange{first, end - first});
}

ByteRange RangeSet::take(uint64_t bytes_max) {
  const auto [first, end] = *ends_.begin();
  ends_.erase(ends_.begin());
  const uint64_t length = std::min(end - first, bytes_max);
  if (first + length < end) ends_.emplace(first + length, end);
  return {first, length};
}

}  // namespace strata::volume
