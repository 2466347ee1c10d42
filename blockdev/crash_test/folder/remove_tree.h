// Removes what a user's commands have left in a temporary folder.
#pragma once

#include <sys/types.h>

#include <functional>
#include <string>
#include <vector>

#include "common/base/result.h"

namespace strata::crash_test {

inline constexpr size_t kFolderDepthMax = 512;

// Without "." and "..". `folder` may be open with O_PATH.
[[nodiscard]] Result<std::vector<std::string>> names_in_open_folder(int folder);

// Returns as fchmodat(2) does, but follows no symbolic link: the folder may belong to another user,
// who can put one there at any time.
[[nodiscard]] int change_mode_at(int folder, const std::string& name, mode_t mode);

// Is asked about each entry first, and returns true if it has moved the entry away.
using RescueEntry = std::function<bool(int folder, const std::string& name)>;

// Removes `name` in the open folder `parent` (or AT_FDCWD), with all below it, read-only folders
// too. It follows no symbolic link, and detaches a mount instead of entering it. A missing name is
// no error. kTooLarge below kFolderDepthMax levels.
[[nodiscard]] Status remove_entry_tree(int parent, const std::string& name,
                                       const RescueEntry& rescue = {});

}  // namespace strata::crash_test
