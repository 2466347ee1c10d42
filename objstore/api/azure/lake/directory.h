// Path lookup for the Data Lake API. README.md has the directory model.
#pragma once

#include <optional>
#include <string>

#include "common/base/result.h"
#include "common/runtime/async/task.h"
#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/blob_state.h"
#include "objstore/api/azure/call/call.h"
#include "objstore/api/azure/call/directories.h"

namespace strata::azure {

// Looks up a file or directory. Fails with PathNotFound.
[[nodiscard]] async::Task<Result<Path>> find_path(const Call& call, std::string path);

// The first blobs below the directory, at any depth.
[[nodiscard]] async::Task<Result<object::ListPage>> list_below(const Call& call,
                                                               const std::string& path,
                                                               size_t most);
// Whether there is something below the directory.
[[nodiscard]] async::Task<Result<bool>> has_children(const Call& call, std::string path);

}  // namespace strata::azure
