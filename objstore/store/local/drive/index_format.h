// Pins the index's on-disk format. Every RocksDB option that affects it is set to a value that
// RocksDB 7.8 can read, whatever the defaults of the linked version are.
//
// It needs RocksDB's headers, so only .cc files of this folder include it.
#pragma once

#include <rocksdb/options.h>
#include <rocksdb/table.h>

#include <string>

#include "common/runtime/io/file_system.h"

namespace strata::drive {

void pin_format(rocksdb::DBOptions& options);
void pin_format(rocksdb::ColumnFamilyOptions& options);
void pin_format(rocksdb::BlockBasedTableOptions& options);

// newer_index() if table files in the folder have a version that this RocksDB does not read; it
// would call them corrupt. Files that cannot be read are left for RocksDB to report. May block.
[[nodiscard]] Status check_table_versions(io::FileSystem& files, const std::string& path);

}  // namespace strata::drive
