// Path lookup and directory checks for the Data Lake API. README.md has the directory model.
#pragma once

#include <optional>
#include <string>

#include "common/base/result.h"
#include "common/runtime/async/task.h"
#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/blob_state.h"
#include "objstore/api/azure/call/call.h"
#include "objstore/api/azure/call/conditions.h"

namespace strata::azure {

inline constexpr std::string_view kEtagOfPrefix = "0x8";

// A file or a directory. A directory that exists only as a prefix has no info or state.
struct Path {
  bool directory = false;
  std::optional<object::ObjectInfo> info;
  BlobState state;
};

// Looks up a file or directory. Fails with PathNotFound.
[[nodiscard]] async::Task<Result<Path>> find_path(const Call& call, std::string path);

// The first blobs below the directory, at any depth.
[[nodiscard]] async::Task<Result<object::ListPage>> list_below(const Call& call,
                                                               const std::string& path,
                                                               size_t most);
// Whether there is something below the directory.
[[nodiscard]] async::Task<Result<bool>> has_children(const Call& call, std::string path);

// Checks a write's preconditions on the path. Call it before changing a directory's contents.
[[nodiscard]] Status check_path(BlobConditions conditions, const Path& path, io::WallTime now,
                                Change change = Change::kOfVersion);
// Authorizes a recursive operation. It needs permission to list; a SAS for one file is not enough.
[[nodiscard]] Status require_below(const Call& call, const Identity& who, const std::string& path);

}  // namespace strata::azure
