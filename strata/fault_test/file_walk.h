// Walks a folder, and reads its files for the comparison of runs. Follows no symbolic link.
#pragma once

#include <sys/stat.h>

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "common/gateway/fault_test/contents.h"

namespace strata::app {

using FileStatus = struct stat;

// "a/b", or "b" if the folder is empty.
[[nodiscard]] std::string entry_path(std::string_view folder, std::string_view name);
[[nodiscard]] std::optional<FileStatus> link_status(const std::string& path);
// Sorted. None if the folder cannot be read, and at most kItemsMax + 1.
[[nodiscard]] std::vector<std::string> names_in_folder(const std::string& folder);

// Returns whether to enter a folder. An error ends the walk.
using FileVisitor = std::function<Result<bool>(const std::string& path, const FileStatus& status)>;
// Visits ROOT/PATH, if it exists, and all below it. The visitor's paths are relative to the root.
[[nodiscard]] Status walk_files(const std::string& root, const std::string& path,
                                const FileVisitor& see);

// Nothing unless the path is a file or a link. Without a digest if it is too large or unreadable.
[[nodiscard]] std::optional<fault_test::Item> read_file_item(
    const std::string& path, std::string name,
    fault_test::ItemKind kind = fault_test::ItemKind::kFile);

[[nodiscard]] Error too_many_files_to_compare();

}  // namespace strata::app
