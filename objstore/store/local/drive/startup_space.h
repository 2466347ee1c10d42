// Frees enough space to open an index on a full disk.
//
// An opening writes a new manifest and begins a log. Where there is next to no space left, the
// index has some itself: files that only save time, and the zeros at the end of a log of format 1.
#pragma once

#include <string>

#include "common/base/result.h"
#include "common/runtime/io/file_system.h"

namespace strata::drive {

class ReserveFile;

// What reserves leave free, for the small files and sockets that a start makes outside of the
// drives. XFS makes none with less than about 200 KiB.
inline constexpr uint64_t kLeftFreeBytes = 512 * kKiB;

// Whether space is so short that the opening should write nothing that it can do without; then what
// the index's folder can spare has been given up, and the reserve knows (ReserveFile::is_scarce).
// After check_logs and cut_off (log_check.h), before anything else opens the index.
[[nodiscard]] Result<bool> free_space_to_open(io::FileSystem& files, const std::string& index_path,
                                              ReserveFile& reserve);

// Keeps a small file of zeros in the index's folder, which only free_space_to_open gives up. So a
// drive whose reserve is used up has space for one more opening on a full disk.
[[nodiscard]] Status reserve_space_to_open(io::FileSystem& files, const std::string& index_path);

}  // namespace strata::drive
