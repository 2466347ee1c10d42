// What other writes need of a key's staged blocks.
#pragma once

#include <string>

#include "objstore/object/store_impl.h"

namespace strata::object {

// Extends the mutation so that blocks which extend `current` extend `next`, which has the same
// bytes. The caller holds the key's lock; the references outlive the task.
[[nodiscard]] async::Task<Status> carry_extension(ObjectStore::Impl& impl,
                                                  const std::string& bucket, const std::string& key,
                                                  const ObjectRecord& current,
                                                  const ObjectRecord& next,
                                                  store::Mutation& mutation);

}  // namespace strata::object
