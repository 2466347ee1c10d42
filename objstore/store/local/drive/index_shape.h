// The sizes of an index's memtables, levels and files, which decide how often a record is
// rewritten. None of them is part of the format. docs/internals/drive-design.md has the reasons.
//
// It needs RocksDB's headers, so only .cc files of this folder include it.
#pragma once

#include <rocksdb/options.h>

#include "objstore/store/local/drive/index_options.h"

namespace strata::drive {

// The size of a table file, on a drive of kFullSizeBytes. A merge temporarily needs a small
// multiple of it.
inline constexpr size_t kTableFileBytes = 16 * kMiB;

// The db_write_buffer_size that keeps all memtables within the budget; 0 if there is none.
[[nodiscard]] size_t shared_memtable_bytes(Scale scale);

// open_tables: how many table files the index may keep open.
void set_shape(rocksdb::ColumnFamilyOptions& options, Table table, Scale scale,
               uint64_t open_tables);

}  // namespace strata::drive
