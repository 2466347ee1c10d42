// Edits, compares and compacts the extent list of a composed object (records/record_extents.h). No
// I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "objstore/object/ranges.h"
#include "objstore/object/records/record_format.h"

namespace strata::object {

using Extents = std::vector<Segment>;

// Overwrites the range [first, first + extent.size_bytes), which lies inside the object (CHECK) or
// begins at its end.
void put_extent(Extents& extents, uint64_t first, Segment extent);
// Truncates the object, or extends it with a hole.
void resize_extents(Extents& extents, uint64_t size_bytes);

// The written ranges in order, with adjacent ones merged.
[[nodiscard]] std::vector<Extent> written_runs(const Extents& extents, Extent within);

struct ChangedRun {
  Extent run;
  bool cleared = false;  // it was written once, and is a hole now
};
// The ranges of `now` that differ from `before`. Compares blob references, so rewriting the same
// bytes counts as a change.
[[nodiscard]] std::vector<ChangedRun> changed_runs(const Extents& before, const Extents& now,
                                                   Extent within);

// A range to compact before the next write, to keep the number of extents small: the tail after
// many small appends, or the extents around `first`.
[[nodiscard]] std::optional<Extent> range_to_compact_at_end(const Extents& extents);
[[nodiscard]] std::optional<Extent> range_to_compact_around(const Extents& extents, uint64_t first);
// The extents of `range` after it has been compacted into `blob`, which covers the whole range.
// With `fill`, holes become data too.
[[nodiscard]] Extents joined(const Extents& extents, Extent range, const store::BlobRef& blob,
                             bool fill);

}  // namespace strata::object
