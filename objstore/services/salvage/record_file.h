// Reads the records of a manifest or a write-ahead log of RocksDB, skipping damaged ranges.
#pragma once

#include <functional>
#include <string_view>

#include "objstore/services/salvage/damaged_file.h"

namespace strata::salvage {

struct RecordVisitor {
  std::function<Status(std::string_view record)> record;
  // Records in the bytes [from, to) are lost.
  std::function<void(uint64_t from, uint64_t to)> skipped;
};
// Trailing zeros are not reported as skipped. Returns the end offset of the last record.
[[nodiscard]] Result<uint64_t> read_records(DamagedFile& file, const RecordVisitor& visitor);

}  // namespace strata::salvage
