// RangeSet: parts of a volume, in whole blocks. When they become too many, the blocks become
// larger: it may hold more than was added, never less.
//
// Thread rule: one thread at a time.
#pragma once

#include <cstdint>
#include <map>

#include "blockdev/volume/cluster_volumes.h"

namespace strata::volume {

class RangeSet {
 public:
  static constexpr size_t kRangesMax = 65'536;

  void add(ByteRange range);
  void add(const RangeSet& other);
  [[nodiscard]] bool empty() const noexcept { return ends_.empty(); }
  // Removes and gives the beginning of the first range; there is one.
  [[nodiscard]] ByteRange take(uint64_t bytes_max);

 private:
  void join(uint64_t first, uint64_t end);

  uint64_t block_bytes_ = 4096;
  std::map<uint64_t, uint64_t> ends_;  // by where they begin; none touches another
};

}  // namespace strata::volume
