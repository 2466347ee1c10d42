// Directories for both APIs: the parents of new paths, deletion, and consistent listings.
#pragma once

#include <memory>
#include <string>

#include "objstore/api/azure/call/call.h"
#include "objstore/api/azure/call/conditions.h"
#include "objstore/object/trees.h"

namespace strata::azure {

inline constexpr std::string_view kEtagOfPrefix = "0x8";

// A file or a directory. An implied directory has no info or state.
struct Path {
  bool directory = false;
  std::optional<object::ObjectInfo> info;
  BlobState state;

  [[nodiscard]] bool exists() const noexcept { return directory || info; }
};
[[nodiscard]] Result<Path> path_of(const object::TreeState& tree);
[[nodiscard]] async::Task<Result<bool>> has_keys_below(const Call& call, const std::string& key);

// Checks a write's preconditions on a path in the call's container.
[[nodiscard]] Status check_path(const Call& call, BlobConditions conditions, const Path& path,
                                Change change = Change::kOfVersion);
// Authorizes a recursive operation. It needs permission to list; a SAS for one file is not enough.
[[nodiscard]] Status require_below(const Call& call, const Identity& who, const std::string& path);

// For the conditions of a write that may create the call's path. Null for the Blob API of a flat
// namespace. The call outlives the result.
[[nodiscard]] std::shared_ptr<const object::Hierarchy> hierarchy_of(const Call& call);
// Stores the path's implied parents, so that they outlive it. After an error they stay implied.
[[nodiscard]] async::Task<void> store_parents(const Call& call, std::string path);

// Deletes the call's file or directory, the latter atomically. `file` is the request for a file;
// this adds its conditions. Returns the generation, 0 for an implied directory. Fails with
// BlobNotFound, or because the directory is not empty.
[[nodiscard]] async::Task<Result<uint64_t>> remove_path(const Call& call,
                                                        object::RemoveRequest file, bool recursive);

// Runs the call's operation. In a hierarchical namespace, an implied directory is stored for it,
// and so gets a new entity tag.
[[nodiscard]] ResponseTask change_path(const Call& call);

// Runs the call's listing, whose page takes several reads, so that no directory moves between them.
[[nodiscard]] ResponseTask list_atomically(const Call& call);

}  // namespace strata::azure
