// Chooses which parts of the current folder a job copies, and which it only links to.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "common/base/result.h"

namespace strata::app {

// Paths are relative to the folder.
struct FolderCopyPlan {
  std::string folder{};               // absolute, without symbolic links
  std::set<std::string> too_large{};  // linked
  std::set<std::string> linked{};     // those, and installed packages, mounts and the like
  std::set<std::string> names{};      // of the folder: that path, and the shell's $PWD
  std::set<std::string> outside{};    // real folders that the arguments name or lead into; absolute
};

// What the command's arguments name is copied first, and then the rest, the smallest first.
// kTooLarge if what they name does not fit: a fault might make the command destroy it.
[[nodiscard]] Result<FolderCopyPlan> plan_folder_copy(const std::vector<std::string>& command);

// Whether an absolute path has a ".." after an entry beside or above the folder. A copy only links
// to such entries, so the path goes on among the real files.
[[nodiscard]] bool turns_back_outside(const std::filesystem::path& path, const std::string& folder);

}  // namespace strata::app
