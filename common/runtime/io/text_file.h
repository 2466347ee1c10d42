// Reads user-supplied text files: configuration, secrets, certificates.
#pragma once

#include <cstdint>
#include <string>

#include "common/base/result.h"
#include "common/runtime/io/file_system.h"

namespace strata::io {

// The file as UTF-8 with LF line ends, however it was saved (see decode_text_file). kTooLarge for a
// file of more than `limit_bytes`.
[[nodiscard]] Result<std::string> read_text_file(FileSystem& files, const std::string& path,
                                                 uint64_t limit_bytes);

// A file that holds one secret, without the white space around it. kInvalidArgument if it is empty.
[[nodiscard]] Result<std::string> read_secret_file(FileSystem& files, const std::string& path);

}  // namespace strata::io
