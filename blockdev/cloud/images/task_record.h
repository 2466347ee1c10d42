// The list of image tasks as it is kept:
//
//   {"version": 1, "tasks": [{"id": "import-snap-0123...", "state": "active", ...}]}
//
// Thread rule: pure functions.
#pragma once

#include <string>
#include <vector>

#include "blockdev/cloud/images/image_tasks.h"

namespace strata::cloud {

[[nodiscard]] std::string encode_tasks(const std::vector<ImageTask>& tasks);
// kUnsupported for a newer version.
[[nodiscard]] Result<std::vector<ImageTask>> decode_tasks(Bytes text);

}  // namespace strata::cloud
