// Finds the client that has a volume open for writing.
#pragma once

#include <string>

#include "common/base/result.h"
#include "strata/routes/volumes.h"

namespace strata::app {

// Empty if there is none. Waits up to two seconds, since a busy server notices a disconnect late.
[[nodiscard]] Result<std::string> writer_of(const std::string& data, const std::string& volume);

// An error with the reason if the volume has failed or is missing.
[[nodiscard]] Status check_usable(const routes::Volume& shown);

inline constexpr const char* kReadOnlyLayer = "read-only";
// kConflict if the volume has that layer, or is a file that its writes do not reach.
[[nodiscard]] Status check_writable(const routes::Volume& shown);

}  // namespace strata::app
