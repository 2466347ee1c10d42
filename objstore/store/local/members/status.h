// Builds the StoreStatus of a ReplicaSet: the state of each drive.
#pragma once

#include "objstore/store/local/core.h"
#include "objstore/store/local/members/resync.h"
#include "objstore/store/store.h"

namespace strata::store::local {

// From any thread; may ask file systems for their free space.
[[nodiscard]] StoreStatus status_of(const Core& core, const Resync& resync);

}  // namespace strata::store::local
