// Removes a folder with all that is in it, but for what belongs to others.
//
// Thread rule: any thread.
#pragma once

#include <string>

namespace strata::app {

// The file that marks a temporary folder (temporary_folder.h). It is removed last, so that a
// removal that is interrupted is taken up again.
inline constexpr const char* kOwnerLockName = "remove-when-unlocked";

// Follows no symbolic link, and enters no mount. False if something is left.
bool remove_folder_tree(const std::string& path);

// The same, and it also leaves what others are using: a folder with a locked file, such as a drive
// or an image; a file behind a loop device; and what is mounted elsewhere or is a mount point, in
// any mount namespace that can be seen. The folder's name must be unique, as those of mkdtemp are.
bool remove_unused_in(const std::string& folder);

}  // namespace strata::app
