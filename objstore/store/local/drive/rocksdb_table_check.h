// Verifies the block checksums of one RocksDB table file, without opening its index.
#pragma once

#include <string>

#include "common/runtime/io/file_system.h"

namespace strata::drive {

// kCorrupt if a block is bad. May block.
[[nodiscard]] Status check_table_blocks(io::FileSystem& files, const std::string& path);

}  // namespace strata::drive
