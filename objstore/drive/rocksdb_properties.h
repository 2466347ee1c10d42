// RocksDB parses the block of a table's properties before it compares the block's checksum. Debian
// builds it with assertions, so one flipped bit there would end the process at every start.
//
// Only .cc files of this room include it: RocksDB stays behind the room's wall.
#pragma once

#include <rocksdb/file_system.h>

namespace strata::drive {

// Corruption if that block is bad. Whatever else is wrong with the table is left to RocksDB.
[[nodiscard]] rocksdb::IOStatus check_properties(const rocksdb::FSRandomAccessFile& table,
                                                 uint64_t size_bytes);

}  // namespace strata::drive
