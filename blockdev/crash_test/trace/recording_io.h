// File access that the recordings of disks and of system calls share.
#pragma once

#include <cstdint>
#include <string>

#include "common/base/bytes.h"
#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::crash_test {

// Opens it for reading, and returns its size. kCorrupt if it is not a regular file.
[[nodiscard]] Result<uint64_t> open_recording_file(const std::string& path, UniqueFd& file);
// kCorrupt if the file ends before `into` is full.
[[nodiscard]] Status read_exactly(int file, uint64_t position, MutableBytes into);
// One system call, unless the filesystem takes only a part.
[[nodiscard]] Status write_both(int file, uint64_t position, Bytes first, Bytes second);
[[nodiscard]] Error recording_is_full(uint64_t limit_bytes);

}  // namespace strata::crash_test
