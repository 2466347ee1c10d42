// Rolls back the writes that a simulated power cut loses, by restoring their ranges' old contents.
#pragma once

#include <cstdint>
#include <deque>
#include <vector>

#include "blockdev/device/block_device.h"
#include "blockdev/device/layers/survivors.h"
#include "common/base/aligned_memory.h"
#include "common/base/memory_account.h"

namespace strata::layers {

// A write, trim or write-zeroes that is on the disk and can still be rolled back.
struct CachedWrite {
  device::Op op = device::Op::kWrite;
  UnflushedWrite range = {};
  AlignedMemory before = {};  // null: zeroes, or the write is durable
  MemoryLease memory = {};
};

struct LostWrite {
  device::Op op = device::Op::kWrite;
  uint64_t offset = 0;
  uint64_t length = 0;
  uint64_t kept_bytes = 0;  // 0: dropped; else torn
  bool operator==(const LostWrite&) const = default;
};

struct CutReport {
  static constexpr size_t kListedMax = 100;
  // The number of cached writes with each outcome.
  uint64_t kept = 0;
  uint64_t torn = 0;
  uint64_t dropped = 0;
  uint64_t lost_bytes = 0;
  // Writes since the last flush that did not fit in the cache. They survive.
  uint64_t written_back = 0;
  std::vector<LostWrite> lost = {};  // the oldest kListedMax
  bool operator==(const CutReport&) const = default;
};

// `writes` are in the order in which they reached the disk, which must have no other writer.
// Blocks, and flushes. If it fails or the process dies, the only effect is that more writes survive
// than the rule says.
[[nodiscard]] Result<CutReport> undo_writes(const std::deque<CachedWrite>& writes,
                                            const SurvivalRule& rule, device::BlockDevice& disk);

}  // namespace strata::layers
