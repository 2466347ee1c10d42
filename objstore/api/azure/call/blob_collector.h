// Merges the store's listings of objects, versions, soft-deleted objects and uploads, in the byte
// order of their names.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "objstore/api/azure/call/call.h"
#include "objstore/api/azure/request/blob_marker.h"

namespace strata::azure {

struct BlobSelection {
  enum class Only : uint8_t { kAll, kDeleted, kFiles, kDirectories };
  std::string prefix{};
  std::string delimiter{};
  std::string start_from{};  // inclusive; without NUL
  std::string end_before{};  // empty: no end
  BlobMarker marker{};
  Only only = Only::kAll;
  bool snapshots = false;
  bool versions = false;
  bool deleted = false;
  bool deleted_with_versions = false;
  bool uncommitted = false;
  bool as_tree = false;  // see tree_collector.h
};

struct BlobEntry {
  object::ObjectInfo info{};  // of a prefix: its directory's object, or without a key
  bool current = false;
  uint64_t newest_generation = 0;  // of a version's name
  bool has_versions_only = false;  // the blob is deleted, and `info` is its last version
};

using BlobEntries = std::vector<std::pair<BlobPosition, BlobEntry>>;

// The first `capacity` selected entries, or all if there are fewer. The arguments outlive the task.
[[nodiscard]] async::Task<Result<BlobEntries>> collect_blobs(const Call& call,
                                                             const BlobSelection& selection,
                                                             size_t capacity);

[[nodiscard]] BlobMarker marker_after(const BlobPosition& position, const BlobEntry& entry);

// Whether it is the empty object "a/", by which clients of a flat namespace keep a directory.
[[nodiscard]] bool is_folder_key(const object::ObjectInfo& info) noexcept;

// The beginnings S of `name` that have the prefix and for which S < name < S + "/", the longest
// first: "a-b" and "a" for "a-b.txt". So `name` lies between such a directory and its contents.
[[nodiscard]] std::vector<std::string_view> stems_of(std::string_view name,
                                                     std::string_view prefix);

}  // namespace strata::azure
