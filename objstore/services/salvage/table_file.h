// Reads a table file of RocksDB (format 5, no compression) block by block. RocksDB's own iterators
// cannot continue past a bad block, and need the file's footer and index. This needs neither: a
// block is found by its own structure and verified by its checksum.
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "objstore/services/salvage/damaged_file.h"

namespace strata::salvage {

// The values of RocksDB's ValueType (db/dbformat.h) that occur in an index.
enum class EntryType : uint8_t {
  kRemove = 0x00,
  kPut = 0x01,
  kRemoveRange = 0x0f,
  kValueFileIndex = 0x11,  // format 1: the value is in a value file
};

struct TableEntry {
  std::string_view key;
  uint64_t write_number = 0;  // RocksDB's sequence number; 0 in the last level
  EntryType type = EntryType::kPut;
  std::string_view value{};
};
// Splits a RocksDB internal key: the user key followed by an 8-byte trailer.
[[nodiscard]] std::optional<TableEntry> split_internal_key(std::string_view key);

struct TableProperties {
  uint64_t family = 0;
  uint64_t data_bytes = 0;  // the blocks of entries come first, and end here
  uint64_t number = 0;      // in the name under which it was written; 0: not known
};
// Absent if the end of the file is damaged. drive::newer_index for a later format.
[[nodiscard]] Result<std::optional<TableProperties>> read_table_properties(DamagedFile& file);

struct TableVisitor {
  // Called in key order. Range deletions are omitted.
  std::function<Status(const TableEntry&)> entry;
  // The bytes [from, to) before the next entry hold no valid block.
  std::function<void(uint64_t from, uint64_t to)> skipped;
};
// Walks the first `data_bytes` of the file. Returns where the last good block ends. If good blocks
// are out of key order, the smaller group counts as misplaced.
[[nodiscard]] Result<uint64_t> read_table(DamagedFile& file, uint64_t data_bytes,
                                          const TableVisitor& visitor);

}  // namespace strata::salvage
