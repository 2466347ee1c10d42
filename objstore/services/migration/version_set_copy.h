// Migrates a key's version set: its object, older versions, snapshots and soft-deleted versions.
// Rows that share blobs are copied together so that they share them in the target too, since the
// diff of two versions is computed from that sharing.
#pragma once

#include <string>

#include "objstore/services/migration/body_copy.h"

namespace strata::migration {

// Makes the key's version set in the target match the source's; nothing else may change the target
// meanwhile. `recent` remembers copied blobs across calls, so that one page write does not cause a
// large object to be copied again. It outlives the task.
[[nodiscard]] async::Task<Status> copy_version_set(Stores stores, std::string bucket,
                                                   std::string key, BodyNames& recent);

}  // namespace strata::migration
