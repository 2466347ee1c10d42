// Lists a container as a tree: each directory once, even an implied one, and then what is in it.
#pragma once

#include "objstore/api/azure/call/blob_collector.h"

namespace strata::azure {

// Like collect_blobs(), but a slash sorts before every other character, also in the selection's
// bounds. The delimiter is empty, or "/" for one level. No entry is a kPrefix.
[[nodiscard]] async::Task<Result<BlobEntries>> collect_tree(const Call& call,
                                                            const BlobSelection& selection,
                                                            size_t capacity);

}  // namespace strata::azure
