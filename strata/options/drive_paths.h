// Decides whether a value of --drive is one folder or a list. These look at the filesystem.
#pragma once

#include <string>
#include <vector>

#include "common/base/result.h"

namespace strata::app {

// kInvalidArgument if the text looks like several folders (a,b or "/a /b" or /d{1...4}), and the
// folder that has these characters in its name does not exist.
[[nodiscard]] Status check_one_drive(const std::string& text);

// The text itself if it is one folder, else its items between commas. kInvalidArgument for another
// kind of list, and for one of absolute and relative paths, which may be a folder not yet mounted.
[[nodiscard]] Result<std::vector<std::string>> drives_named_by(const std::string& text);

}  // namespace strata::app
