// Copies the bytes of a version to another key, since blobs belong to their key's placement.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "objstore/object/records/tree_intent.h"
#include "objstore/object/store_impl.h"

namespace strata::object {

// Makes `record` refer to new blobs, and returns their writers. Blocks keep their names, holes stay
// holes, and parts become extents. Without a `choice`, an encrypted version keeps its kind of key.
// The version must not be removed meanwhile; the arguments outlive the task.
[[nodiscard]] async::Task<Result<std::vector<std::shared_ptr<store::BlobWriter>>>> move_bytes(
    ObjectStore::Impl& impl, const TreeName& from, const TreeName& to,
    std::optional<encryption::Choice> choice, ObjectRecord& record);

}  // namespace strata::object
