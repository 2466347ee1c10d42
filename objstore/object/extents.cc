// Splices and diffs extent lists, and chooses the ranges to compact.
#include "objstore/object/extents.h"

#include <algorithm>
#include <utility>

#include "common/base/check.h"

namespace strata::object {

namespace {

// Compaction reads and rewrites its whole range, so the range is limited.
constexpr uint64_t kJoinedBytes = 4 * kMiB;
constexpr size_t kSmallAtEndMax = 32;
constexpr uint64_t kSmallBytes = kJoinedBytes / kSmallAtEndMax;
constexpr size_t kAroundMax = 64;
// With more extents than this, holes are filled.
constexpr size_t kCrowded = kExtentsMax * 4 / 5;

uint64_t bytes_of(const Extents& extents) {
  uint64_t bytes = 0;
  for (const Segment& extent : extents) bytes += extent.size_bytes;
  return bytes;
}

Segment hole(uint64_t bytes) {
  Segment extent;
  extent.size_bytes = bytes;
  return extent;
}

// The run [skip, skip + bytes) of an extent.
Segment run_of(const Segment& extent, uint64_t skip, uint64_t bytes) {
  Segment run = extent;
  run.size_bytes = bytes;
  if (bytes == extent.size_bytes) return run;
  run.name.clear();
  if (!run.blob) return run;
  run.blob_bytes = extent.whole_bytes();
  run.first = extent.first + skip;
  return run;
}

bool continues(const Segment& before, const Segment& next) {
  if (!before.name.empty() || !next.name.empty()) return false;
  if (!before.blob || !next.blob) return !before.blob && !next.blob;
  return before.blob->id == next.blob->id && before.first + before.size_bytes == next.first;
}

void append(Extents& to, Segment extent) {
  if (extent.size_bytes == 0) return;
  if (to.empty() || !continues(to.back(), extent)) {
    to.push_back(std::move(extent));
    return;
  }
  Segment& last = to.back();
  if (last.blob) last.blob_bytes = last.whole_bytes();
  last.size_bytes += extent.size_bytes;
  if (last.blob_bytes == last.size_bytes) last.blob_bytes = 0;
}

// Appends the extents of `from` that cover the byte range [first, end).
void append_range(Extents& to, const Extents& from, uint64_t first, uint64_t end) {
  uint64_t start = 0;
  for (const Segment& extent : from) {
    const uint64_t a = std::max(start, first);
    const uint64_t b = std::min(start + extent.size_bytes, end);
    if (a < b) append(to, run_of(extent, a - start, b - a));
    start += extent.size_bytes;
    if (start >= end) break;
  }
}

// Whether both positions refer to the same offset of the same blob, or both to holes.
bool same_bytes(const Segment& a, uint64_t a_skip, const Segment& b, uint64_t b_skip) {
  if (!a.blob || !b.blob) return !a.blob && !b.blob;
  return a.blob->id == b.blob->id && a.first + a_skip == b.first + b_skip;
}

}  // namespace

void put_extent(Extents& extents, uint64_t first, Segment extent) {
  const uint64_t size = bytes_of(extents);
  const uint64_t end = first + extent.size_bytes;
  CHECK(first <= size, "an extent begins inside the object or at its end");
  if (first == size) return append(extents, std::move(extent));
  Extents changed;
  changed.reserve(extents.size() + 2);
  append_range(changed, extents, 0, first);
  append(changed, std::move(extent));
  if (end < size) append_range(changed, extents, end, size);
  extents = std::move(changed);
}

void resize_extents(Extents& extents, uint64_t size_bytes) {
  const uint64_t size = bytes_of(extents);
  Extents changed;
  changed.reserve(extents.size() + 1);
  append_range(changed, extents, 0, std::min(size, size_bytes));
  if (size_bytes > size) append(changed, hole(size_bytes - size));
  extents = std::move(changed);
}

std::vector<Extent> written_runs(const Extents& extents, Extent within) {
  std::vector<Extent> runs;
  uint64_t start = 0;
  for (const Segment& extent : extents) {
    const uint64_t first = std::max(start, within.first);
    const uint64_t end = std::min(start + extent.size_bytes, within.first + within.length);
    start += extent.size_bytes;
    if (!extent.blob || first >= end) continue;
    if (!runs.empty() && runs.back().first + runs.back().length == first) {
      runs.back().length += end - first;
    } else {
      runs.push_back({first, end - first});
    }
  }
  return runs;
}

std::vector<ChangedRun> changed_runs(const Extents& before, const Extents& now, Extent within) {
  std::vector<ChangedRun> runs;
  const uint64_t end = std::min(bytes_of(now), within.first + within.length);
  const Segment nothing = hole(kObjectBytesMax);
  size_t old_index = 0;
  uint64_t old_start = 0;
  uint64_t start = 0;
  for (const Segment& extent : now) {
    uint64_t at = std::max(start, within.first);
    const uint64_t stop = std::min(start + extent.size_bytes, end);
    while (at < stop) {
      while (old_index < before.size() && old_start + before[old_index].size_bytes <= at) {
        old_start += before[old_index++].size_bytes;
      }
      const bool past = old_index == before.size();
      const Segment& old = past ? nothing : before[old_index];
      const uint64_t old_end = past ? stop : old_start + old.size_bytes;
      const uint64_t next = std::min(stop, old_end);
      if (!same_bytes(extent, at - start, old, past ? 0 : at - old_start)) {
        const bool cleared = !extent.blob;
        const bool goes_on = !runs.empty() && runs.back().cleared == cleared &&
                             runs.back().run.first + runs.back().run.length == at;
        if (goes_on) {
          runs.back().run.length += next - at;
        } else {
          runs.push_back({{at, next - at}, cleared});
        }
      }
      at = next;
    }
    start += extent.size_bytes;
  }
  return runs;
}

std::optional<Extent> range_to_compact_at_end(const Extents& extents) {
  if (extents.size() < kSmallAtEndMax) return std::nullopt;
  uint64_t bytes = 0;
  for (size_t i = extents.size() - kSmallAtEndMax; i < extents.size(); ++i) {
    if (extents[i].size_bytes >= kSmallBytes) return std::nullopt;
    bytes += extents[i].size_bytes;
  }
  return Extent{bytes_of(extents) - bytes, bytes};
}

std::optional<Extent> range_to_compact_around(const Extents& extents, uint64_t first) {
  const uint64_t window = first - first % kJoinedBytes;
  uint64_t start = 0;
  size_t count = 0;
  Extent written{0, 0};
  for (const Segment& extent : extents) {
    const uint64_t from = std::max(start, window);
    const uint64_t to = std::min(start + extent.size_bytes, window + kJoinedBytes);
    start += extent.size_bytes;
    if (!extent.blob || from >= to) continue;
    if (count++ == 0) written.first = from;
    written.length = to - written.first;
  }
  const bool crowded = extents.size() > kCrowded && count > 1;
  if (count < kAroundMax && !crowded) return std::nullopt;
  return written;
}

Extents joined(const Extents& extents, Extent range, const store::BlobRef& blob, bool fill) {
  const auto run_at = [&](const Extent& run) {
    Segment extent;
    extent.size_bytes = run.length;
    extent.blob = blob;
    if (run.length != range.length) {
      extent.blob_bytes = range.length;
      extent.first = run.first - range.first;
    }
    return extent;
  };
  Extents changed = extents;
  if (fill) {
    put_extent(changed, range.first, run_at(range));
    return changed;
  }
  for (const Extent& run : written_runs(extents, range)) {
    put_extent(changed, run.first, run_at(run));
  }
  return changed;
}

}  // namespace strata::object
