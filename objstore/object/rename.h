// An object gets another name: a copy, and the removal of its source. Those are two commits.
#pragma once

#include "objstore/object/object_store.h"

namespace strata::object {

// `remove` names the source, on the condition that it is what was copied. If it fails, the copy is
// taken back, so that of two renames to different names one is left; but never a copy that may be
// the only one. The store outlives the task.
[[nodiscard]] async::Task<Result<ObjectInfo>> rename_object(ObjectStore& store, CopyRequest copy,
                                                            RemoveRequest remove);

}  // namespace strata::object
