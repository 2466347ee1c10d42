// The family of a key: its object, versions, snapshots and soft-deleted versions. Where they share
// bodies they are copied together, so that they share them in the target too. What has changed
// between two of them is told by that.
#pragma once

#include <string>

#include "objstore/transfer/body_copy.h"

namespace strata::transfer {

// Makes the target's family of the key what the source's is; nobody else changes that meanwhile.
// `recent` remembers bodies from call to call, so that a page written to a large blob does not have
// all of it copied again. It outlives the task.
[[nodiscard]] async::Task<Status> copy_family(Stores stores, std::string bucket, std::string key,
                                              BodyNames& recent);

}  // namespace strata::transfer
