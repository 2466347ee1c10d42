// Reads one page of List Blobs, by merging the store's listings of objects, versions, soft-deleted
// objects and uploads. README.md describes the order and the markers.
#pragma once

#include <cstdint>
#include <map>
#include <string>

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
};

struct BlobEntry {
  object::ObjectInfo info{};
  bool current = false;
  uint64_t newest_generation = 0;  // of a version's name
  bool has_versions_only = false;  // the blob is deleted, and `info` is its last version
};

struct BlobPage {
  std::map<BlobPosition, BlobEntry> entries{};
  BlobMarker next{};  // without a name on the last page
};

// At most `most` entries, which is not 0. Applies the call's faults. The arguments outlive the
// task.
[[nodiscard]] async::Task<Result<BlobPage>> read_blob_page(const Call& call,
                                                           const BlobSelection& selection,
                                                           size_t most);

}  // namespace strata::azure
