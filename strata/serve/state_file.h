// A saved state as one file of the user: the object store's stream, then the data of the volumes.
//
// Thread rule: any thread that may block, one at a time.
#pragma once

#include <string>

#include "strata/serve/services.h"

namespace strata::app {

// Fails unless the path is absolute, and is a regular file or a new name in a folder.
[[nodiscard]] Status check_state_path(const std::string& path);
// Replaces the file atomically. Only its owner may read it.
[[nodiscard]] Status write_state_file(Services& services, const std::string& name,
                                      const std::string& path);
// Saves the file's state under the name, without restoring it. A refusal changes no state.
[[nodiscard]] Status read_state_file(Services& services, const std::string& name,
                                     const std::string& path);

}  // namespace strata::app
