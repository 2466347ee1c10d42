// DiskMap: an extent map from disk offsets to ranges of files. Unmapped ranges read as zeroes.
//
// Thread rule: one thread at a time.
#pragma once

#include <cstdint>

#include "blockdev/crash_test/model/extent_map.h"
#include "blockdev/crash_test/recording.h"

namespace strata::crash_test {

class DiskMap {
 public:
  // Maps the range, which is part of a write or zero entry, to that entry's data. `file` holds the
  // data, and must stay open while the map is read.
  void apply(int file, const Entry& entry, uint64_t offset, uint64_t length);
  [[nodiscard]] Status read(uint64_t offset, MutableBytes into) const;

 private:
  ExtentMap extents_;
};

}  // namespace strata::crash_test
