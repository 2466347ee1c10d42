// Verifies the properties block of a table file before RocksDB reads it.
//
// RocksDB parses the block of a table's properties before it compares the block's checksum. Debian
// builds it with assertions, so one flipped bit there would end the process at every start.
//
// It needs RocksDB's headers, so only .cc files of this folder include it.
#pragma once

#include <rocksdb/file_system.h>

namespace strata::drive {

// Corruption if that block is bad. Whatever else is wrong with the table is left to RocksDB.
[[nodiscard]] rocksdb::IOStatus check_properties(const rocksdb::FSRandomAccessFile& table,
                                                 const std::string& path, uint64_t size_bytes);

}  // namespace strata::drive
