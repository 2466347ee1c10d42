// The system bucket that holds volume snapshots. Its owner is an account without access keys, so it
// appears in no bucket listing and survives a client's clean-up of all buckets. The account of the
// server's own keys may read it.
#pragma once

#include <string>

#include "common/base/result.h"
#include "common/runtime/async/task.h"
#include "objstore/object/object_store.h"

namespace strata::app {

inline constexpr const char* kSnapshotBucket = "strata-snapshots";
// Cannot clash with an account id, which has twelve digits.
inline constexpr const char* kSystemAccount = "strata";

// Creates the bucket, or takes over, with its content, the one that an older release created for
// the root user. reader: the account with read access. `objects` outlives the task.
[[nodiscard]] async::Task<Status> ensure_snapshot_bucket(object::ObjectStore& objects,
                                                         std::string region, std::string reader);

}  // namespace strata::app
