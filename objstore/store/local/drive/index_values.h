// Lists the keys in the value files (RocksDB's blob files) in which format 1 keeps small blobs.
// RocksDB reads them and removes one when nothing refers to it; to empty one, its keys are needed.
#pragma once

#include <string>
#include <vector>

#include "common/runtime/io/file_system.h"
#include "objstore/store/local/drive/id128.h"

namespace strata::drive {

// The keys of all records of a value file, deleted ones too, in order; at least one. kCorrupt when
// the file is not a sequence of such records.
[[nodiscard]] Result<std::vector<Id128>> keys_of_value_file(io::FileSystem& files,
                                                            const std::string& path);

}  // namespace strata::drive
