// Renames an object by copying it and deleting the source. Not atomic: these are two commits.
#pragma once

#include "objstore/object/object_store.h"

namespace strata::object {

// `remove` names the source, conditional on the version that was copied. If it fails, the copy is
// undone, so that only one of two renames to different names survives. A copy that may be the only
// one left is never undone. The store outlives the task.
[[nodiscard]] async::Task<Result<ObjectInfo>> rename_object(ObjectStore& store, CopyRequest copy,
                                                            RemoveRequest remove);

}  // namespace strata::object
