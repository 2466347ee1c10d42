// Quarantines an unreadable list file in the data folder, so that the server can start without it.
#pragma once

#include <string>

#include "common/runtime/io/file_system.h"

namespace strata::io {

inline constexpr std::string_view kQuarantineSuffix = ".unreadable";

// Adds kQuarantineSuffix to the file's name, so that no new list overwrites it, and logs why. If
// `why` is a lack of descriptors or memory it is returned instead: nothing is wrong with the file.
[[nodiscard]] Status quarantine(io::FileSystem& files, const std::string& path, const Error& why);

}  // namespace strata::io
