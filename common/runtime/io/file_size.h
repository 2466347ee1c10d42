// Sizes a new file and reports the filesystem's size limit if that is exceeded: ext4 stops below 16
// TiB, FAT below 4 GiB.
#pragma once

#include <cstdint>

#include "common/base/result.h"
#include "common/runtime/io/file_system.h"

namespace strata::io {

// Sets the size of a file that holds nothing yet. If the filesystem cannot hold so long a file:
// kTooLarge, saying how long one can be, and the file is empty.
[[nodiscard]] Status set_new_size(File& file, uint64_t size_bytes);

}  // namespace strata::io
