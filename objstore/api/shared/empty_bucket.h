// Empties a bucket in steps, before a forced deletion.
#pragma once

#include <string>

#include "objstore/object/object_store.h"

namespace strata::api {

struct RemovedVersions {
  size_t count = 0;
  bool more = false;
};

// Removes up to 1,000 versions, and fails at one that is locked. `objects` outlives the task.
[[nodiscard]] async::Task<Result<RemovedVersions>> empty_some(object::ObjectStore& objects,
                                                              std::string bucket);

}  // namespace strata::api
