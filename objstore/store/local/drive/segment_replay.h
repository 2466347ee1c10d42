// Reads the records that an index's tables may lack, and tells a torn end from damage.
//
// A crash can tear only unflushed records. Each record stores its segment's flushed offset at the
// time, and the tables and the file `head` store such positions too. A bad record before one of
// these positions is damage; any other is the end of the log. A record is reread before it counts
// as bad. Values are verified only in records that may be torn: elsewhere a bad value is a bad copy
// of one blob, which a read or the scrub repairs.
//
// Nothing here writes, and another thread or process may be appending. Every call may block.
#pragma once

#include <functional>
#include <optional>

#include "objstore/store/local/drive/segment_files.h"

namespace strata::drive {

// Is given a record's operations, and where its values begin.
using EachRecord = std::function<Status(std::string_view operations, SegmentPoint values)>;

struct ReplayRange {
  std::optional<SegmentPoint> from{};  // absent if the tables have no record
  SegmentPoint flushed{};              // the records are known to reach this far
};

// Calls `each` for every whole record of the range and behind it, in order, and returns where the
// last one ends. kCorrupt with kReasonIndexDamaged when a flushed record is bad or missing.
[[nodiscard]] Result<SegmentPoint> replay_segments(const SegmentFiles& segments, ReplayRange range,
                                                   const EachRecord& each);
// The same error if a segment of the range is missing or too short. Reads none of them.
[[nodiscard]] Status check_segments_exist(const SegmentFiles& segments, ReplayRange range);
// The same error unless an empty record ends at this point, as Index::seal writes one.
[[nodiscard]] Status check_seal(const SegmentFiles& segments, SegmentPoint end);
// Calls `each` for the records of a complete segment. False: one is bad, and the walk ended there.
[[nodiscard]] Result<bool> walk_segment(const SegmentFiles& segments, uint32_t number,
                                        const EachRecord& each);

}  // namespace strata::drive
