// WriteTracker: dirty-range tracking for migration. Every write to a volume passes through it, from
// any protocol. At cutover it refuses writes with -EPERM.
//
// Invariants
//   1. A write increments its queue's count before it reads `closed`; the closing thread sets
//      `closed` before it reads the counts (all sequentially consistent). So at least one sees the
//      other.
//   2. A write is recorded after it completes and before its count is decremented. So a write that
//      is missed by a read after take_written() is in the next take_written().
//
// Thread rule: any thread.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <vector>

#include "blockdev/device/block_device.h"
#include "blockdev/volume/range_set.h"
#include "common/base/mutex.h"

namespace strata::volume {

class WriteTracker {
 public:
  // Wraps the disk. This tracker and `closed` outlive the result.
  [[nodiscard]] std::unique_ptr<device::BlockDevice> over(std::unique_ptr<device::BlockDevice> disk,
                                                          const std::atomic<bool>& closed);
  [[nodiscard]] bool writes_in_flight() const;
  // The ranges written since the last call; nullopt if tracking was off. Turns tracking on.
  [[nodiscard]] std::optional<RangeSet> take_written();
  void stop_tracking();

 private:
  class Disk;
  class Queue;
  void record(ByteRange range);

  std::atomic<bool> tracking_{false};
  mutable Mutex mutex_;
  RangeSet written_ GUARDED_BY(mutex_);
  std::vector<const std::atomic<uint32_t>*> counts_ GUARDED_BY(mutex_);  // of the queues
};

}  // namespace strata::volume
