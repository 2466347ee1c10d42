// Reads RocksDB's manifest: which table files belong to the index, and which keys each one has.
// RocksDB itself says nothing of a file that is missing, and that is when its keys are needed.
#pragma once

#include <map>
#include <set>
#include <string>

#include "objstore/services/salvage/damaged_file.h"

namespace strata::salvage {

struct ListedTable {
  uint64_t family = 0;
  uint64_t level = 0;
  std::string first_key{};
  std::string last_key{};
  uint64_t first_write = 0;  // the least and the greatest TableEntry::write_number
  uint64_t last_write = 0;
  uint64_t size_bytes = 0;
  uint64_t damages_before = 0;  // damaged ranges of the manifest before its record
};

struct Manifest {
  uint64_t damages = 0;                    // ranges where records are lost
  bool whole = false;                      // if false, the rest reflects only the readable records
  std::map<uint64_t, ListedTable> tables;  // by the number of the file
  // By column family: write-ahead logs with lower numbers have been flushed to its tables.
  std::map<uint64_t, uint64_t> log_numbers;
  std::set<uint64_t> logs;  // write-ahead logs that were complete, and are still needed
  uint64_t next_file = 0;   // files from this number on were made after its last record
};

[[nodiscard]] Manifest read_manifest(DamagedFile& file);

}  // namespace strata::salvage
