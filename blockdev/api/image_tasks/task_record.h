// The stored format of an image task, {"id": "import-snap-0123...", "state": "active", ...}, and
// the list of older releases: {"version": 1, "tasks": [...]}.
//
// Thread rule: pure functions.
#pragma once

#include <string>
#include <vector>

#include "blockdev/api/image_tasks/image_tasks.h"

namespace strata::cloud {

[[nodiscard]] std::string encode_task(const ImageTask& task);
[[nodiscard]] Result<ImageTask> decode_task(Bytes text);
// kUnsupported for a newer version.
[[nodiscard]] Result<std::vector<ImageTask>> decode_task_list(Bytes text);

}  // namespace strata::cloud
