// Enumerates the sizes of everything a bucket stores, including data that listings do not show.
//
// The walk runs concurrently with writes, so it is not a consistent snapshot.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "common/runtime/async/task.h"
#include "objstore/store/store.h"

namespace strata::object {

// kind: "current", "old_versions", "soft_deleted", "snapshots" or "unfinished_parts".
// storage_class: empty for the standard one, and of parts. An error ends the walk.
using StoredSizeVisitor =
    std::function<Status(std::string_view kind, std::string_view storage_class, uint64_t bytes)>;

// Delete markers are left out. The store outlives the task.
[[nodiscard]] async::Task<Status> walk_stored_sizes(store::Store& store, std::string bucket,
                                                    StoredSizeVisitor see);

}  // namespace strata::object
