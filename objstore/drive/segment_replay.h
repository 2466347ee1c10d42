// Reads the records that an index's tables may lack, and tells a torn end from damage.
//
// A crash tears what had not been flushed. Every record says how far its segment had been flushed
// when it was made. So a bad record in front of that point is damage, and any other is the end.
// Values are verified only in records that may be torn: a bad value in another record is a bad copy
// of one blob, which a read or the scrub repairs.
#pragma once

#include <functional>
#include <optional>

#include "objstore/drive/segment_files.h"

namespace strata::drive {

// Is given a record's operations, and where its values begin.
using EachRecord = std::function<Status(std::string_view operations, SegmentPoint values)>;

// Calls `each` for every whole record from `from` on, in order, and returns where the last one
// ends. from: absent if the tables have none of them. Writes nothing, and another process may be
// appending. kCorrupt with kReasonIndexDamaged when a flushed record is bad or a segment is
// missing. May block.
[[nodiscard]] Result<SegmentPoint> replay_segments(const SegmentFiles& segments,
                                                   std::optional<SegmentPoint> from,
                                                   const EachRecord& each);

}  // namespace strata::drive
