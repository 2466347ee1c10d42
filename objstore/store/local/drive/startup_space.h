// Frees enough space to open an index on a full disk.
//
// Opening writes a new manifest and begins a log. The space for that comes from the index itself:
// from files that are only optimisations, and the trailing zeros of a format 1 log.
#pragma once

#include <string>

#include "common/base/result.h"
#include "common/runtime/io/file_system.h"

namespace strata::drive {

class ReserveFile;

// The space that reserve files leave free, for the small files and sockets that startup creates
// outside the drives. XFS cannot create any with less than about 200 KiB.
inline constexpr uint64_t kLeftFreeBytes = 512 * kKiB;

// Returns whether space is so short that opening should skip optional writes. If so, it has removed
// the index's dispensable files and set ReserveFile::is_scarce. Call it after check_logs and
// cut_off (log_check.h), before anything else opens the index.
[[nodiscard]] Result<bool> free_space_to_open(io::FileSystem& files, const std::string& index_path,
                                              ReserveFile& reserve);

// Keeps a small file of zeros in the index's folder, which only free_space_to_open gives up. So a
// drive whose reserve is used up has space for one more opening on a full disk.
[[nodiscard]] Status reserve_space_to_open(io::FileSystem& files, const std::string& index_path);

}  // namespace strata::drive
