// DiskMap: an extent map from disk offsets to ranges of files. Unmapped ranges read as zeroes.
//
// Thread rule: one thread at a time.
#pragma once

#include <cstdint>
#include <map>

#include "blockdev/crash_test/recording.h"

namespace strata::crash_test {

class DiskMap {
 public:
  // Maps the range, which is part of a write or zero entry, to that entry's data. `file` holds the
  // data, and must stay open while the map is read.
  void apply(int file, const Entry& entry, uint64_t offset, uint64_t length);
  [[nodiscard]] Status read(uint64_t offset, MutableBytes into) const;

 private:
  struct Piece {
    uint64_t length = 0;
    uint64_t position = 0;
    int file = -1;
  };
  using Pieces = std::map<uint64_t, Piece>;  // by offset on the disk; none overlap
  // Divides the piece that spans the offset. Returns the first piece at or after it.
  Pieces::iterator split_at(uint64_t offset);
  Pieces pieces_;
};

}  // namespace strata::crash_test
