// RangeSet: a bounded set of byte ranges, rounded out to whole blocks. When there are too many
// ranges the block size grows, so the set may cover more than was added, never less.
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
  // Removes and returns up to bytes_max of the first range. The set must not be empty.
  [[nodiscard]] ByteRange take(uint64_t bytes_max);

 private:
  void join(uint64_t first, uint64_t end);

  uint64_t block_bytes_ = 4096;
  std::map<uint64_t, uint64_t> ends_;  // by start offset; no two are adjacent
};

}  // namespace strata::volume
