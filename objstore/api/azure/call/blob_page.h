// Reads one page of List Blobs or Path List. container/README.md describes orders and markers.
#pragma once

#include "objstore/api/azure/call/blob_collector.h"

namespace strata::azure {

struct BlobPage {
  BlobEntries entries{};
  BlobMarker next{};  // its text is empty on the last page
};

// At most `most` entries, which is not 0. Applies the call's faults. The arguments outlive the
// task.
[[nodiscard]] async::Task<Result<BlobPage>> read_blob_page(const Call& call,
                                                           const BlobSelection& selection,
                                                           size_t most);

}  // namespace strata::azure
