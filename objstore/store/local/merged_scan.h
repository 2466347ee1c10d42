// Scans a range of rows by merging the indexes of several drives.
//
// Thread rule: any thread that may block.
#pragma once

#include "objstore/store/local/core.h"
#include "objstore/store/store.h"

namespace strata::store::local {

// Returns the newest copy of each row, in key order. Any N - R + 1 of N drives together hold all
// rows, and any drive of a placement holds all of that placement's. kReasonTooFewDrives if too few
// are in service. An unreadable drive is replaced by another. A one-row scan of all placements is
// the emptiness test before a bucket is deleted, so every drive must agree on it.
[[nodiscard]] Result<std::vector<Row>> merged_scan(Core& core, const ScanRequest& request);

}  // namespace strata::store::local
