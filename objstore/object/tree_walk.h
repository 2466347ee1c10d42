// Reads a tree without waiting for changes of trees, which the caller excludes. A task's arguments
// outlive it.
#pragma once

#include <functional>
#include <string>

#include "objstore/object/store_impl.h"
#include "objstore/object/trees.h"

namespace strata::object {

[[nodiscard]] async::Task<Result<TreeState>> read_tree_state(ObjectStore::Impl& impl,
                                                             const TreeName& tree);

using KeyVisitor = std::function<async::Task<Status>(std::string key)>;
// Visits the objects below the root, several at a time, and stops after the first error.
[[nodiscard]] async::Task<Status> visit_below(ObjectStore::Impl& impl, const TreeName& tree,
                                              const KeyVisitor& visit);

}  // namespace strata::object
