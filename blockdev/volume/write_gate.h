// WriteGate: what every write to a volume passes, whichever protocol brings it. For a move it notes
// where was written, and at its end it refuses writes with -EPERM.
//
// Invariants
//   1. A write raises its queue's count before it looks at `closed`; who closes looks at the counts
//      afterwards (all sequentially consistent). So one of the two sees the other.
//   2. A write is noted when it has ended, and before its count falls. So who takes the notes and
//      then reads the volume misses nothing that the next notes do not have.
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

class WriteGate {
 public:
  // The disk behind this gate. This and `closed` outlive it.
  [[nodiscard]] std::unique_ptr<device::BlockDevice> over(std::unique_ptr<device::BlockDevice> disk,
                                                          const std::atomic<bool>& closed);
  [[nodiscard]] bool writes_under_way() const;
  // Where was written since the last call; nothing if that is not known. It is from now on.
  [[nodiscard]] std::optional<RangeSet> take_written();
  void stop_noting();

 private:
  class Disk;
  class Queue;
  void note(ByteRange range);

  std::atomic<bool> noting_{false};
  mutable Mutex mutex_;
  RangeSet written_ GUARDED_BY(mutex_);
  std::vector<const std::atomic<uint32_t>*> counts_ GUARDED_BY(mutex_);  // of the queues
};

}  // namespace strata::volume
