// RocksDB iterators that work around a bug which hides read errors.
//
// The code by which RocksDB before 8.7 skips deleted ranges drops errors: a walk then leaves out
// the rest of a level and ends well. It does so even in a table without such a range. So iterators
// are told to ignore deleted ranges, and where there are some, a look-up confirms each key.
//
// It needs RocksDB's headers, so only .cc files of this folder include it.
#pragma once

#include <rocksdb/db.h>

#include <memory>

namespace strata::drive {

// has_ranges: DeleteRange may have been used in the family. The database outlives the iterator.
[[nodiscard]] std::unique_ptr<rocksdb::Iterator> new_iterator(rocksdb::DB& database,
                                                              rocksdb::ColumnFamilyHandle& family,
                                                              rocksdb::ReadOptions options,
                                                              bool has_ranges);

}  // namespace strata::drive
