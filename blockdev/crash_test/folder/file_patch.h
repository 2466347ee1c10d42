// Brings a file from one content to another by writing only the ranges that differ.
#pragma once

#include "blockdev/crash_test/model/folder_model.h"

namespace strata::crash_test {

// Notes that the bytes from `start` to `end`, which may lie beyond the size, are no longer known.
void forget_bytes(FileContent& content, uint64_t start, uint64_t end);

// `file` is open for reading and writing, and holds `present` but for its size, which may be any.
// Both contents point into `recording`.
[[nodiscard]] Status patch_file(int file, const FileContent& present, const FileContent& wanted,
                                int recording);

}  // namespace strata::crash_test
