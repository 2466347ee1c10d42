// The bucket in which snapshots of volumes are kept: the program's own and nobody's to empty.
//
// It belongs to an account that no key signs for, so it is in no list of buckets and a clean-up of
// all buckets does not meet it; the account of the server's own keys may look at what is in it.
#pragma once

#include <string>

#include "common/async/task.h"
#include "common/base/result.h"
#include "objstore/object/object_store.h"

namespace strata::roof {

inline constexpr const char* kSnapshotBucket = "strata-snapshots";
// No account's number: those have twelve digits.
inline constexpr const char* kProgramAccount = "strata";

// Makes the bucket, or takes over the one that a version before this made for the root user, with
// what is in it. reader: the account that may look. objects outlives the task.
[[nodiscard]] async::Task<Status> keep_snapshot_bucket(object::ObjectStore& objects,
                                                       std::string region, std::string reader);

}  // namespace strata::roof
