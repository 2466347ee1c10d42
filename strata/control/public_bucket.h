// Makes a bucket public or private in one step, by its policy and its public access block.
#pragma once

#include <optional>
#include <string>

#include "common/base/result.h"
#include "common/runtime/async/task.h"
#include "objstore/object/object_store.h"
#include "strata/options/options.h"

namespace strata::app {

// The settings of a new bucket with this access; kNone changes nothing.
void open_to_public(object::BucketSettings& settings, const std::string& bucket,
                    PublicAccess access);

// The same for an existing bucket. kNone: removes anonymous access and blocks it. kConflict if the
// bucket has a custom policy.
[[nodiscard]] async::Task<Status> set_public_access(object::ObjectStore& objects,
                                                    std::string bucket, PublicAccess access);

// The bucket's anonymous access; nullopt if a custom policy or access control list decides.
[[nodiscard]] std::optional<PublicAccess> public_access_of(const object::BucketInfo& bucket);

}  // namespace strata::app
