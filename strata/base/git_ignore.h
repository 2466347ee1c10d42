// The data folder's .gitignore, which keeps master keys and drives out of a project's repository.
#pragma once

#include <string>
#include <vector>

#include "common/runtime/io/file_system.h"

namespace strata::app {

// Writes a .gitignore into the folder, unless it has one. It ignores everything, or only the
// server's own names where the folder holds other files or is the current one. Call it before a
// secret is written there. `named`: drives and files of the server that options name; those outside
// the folder are passed over.
//
// Never fails: the log warns if the file cannot be written, and of one that does not name the keys.
void write_gitignore(io::FileSystem& files, const std::string& data,
                     const std::vector<std::string>& named);

}  // namespace strata::app
