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

}  // namespace strata::azure
