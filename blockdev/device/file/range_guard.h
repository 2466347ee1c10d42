// RangeGuard: a byte-range lock that isolates a partial-block read-modify-write from other writers.
//
// Direct I/O writes whole blocks. A write of a part of one reads the block, changes it and writes
// it back; another write to the block in between, on whichever queue, would be lost. So such a
// write is exclusive on its range, and all others are shared.
//
//   fast    No exclusive writer exists. A shared writer only raises its queue's counter:
//           two atomic operations on a cache line of its own, no lock.
//   table   At least one exclusive writer exists. Everybody enters a table of ranges under a mutex;
//           a writer that overlaps an exclusive range waits. An exclusive writer also waits until
//           the writers that entered by the fast way have left.
//
// Invariants
//   1. A shared writer raises its queue's count before it looks for exclusive writers; an exclusive
//      writer announces itself before it looks at the counts (both sequentially consistent). So at
//      least one of the two sees the other.
//   2. Waiting requests are granted in order of arrival where they overlap: nobody starves.
//
// Thread rule: a QueueState belongs to its queue's thread; the guard is shared by all.
#pragma once

#include <atomic>
#include <cstdint>
#include <vector>

#include "blockdev/device/block_device.h"
#include "common/base/mutex.h"
#include "common/base/unique_fd.h"

namespace strata::device {

// A list of requests by state.next and state.previous, oldest first.
class RequestList {
 public:
  void push_back(IoRequest& request) noexcept;
  void remove(IoRequest& request) noexcept;
  [[nodiscard]] IoRequest* front() const noexcept { return head_; }

 private:
  IoRequest* head_ = nullptr;
  IoRequest* tail_ = nullptr;
};

class RangeGuard {
 public:
  // One queue's side of the guard.
  struct alignas(64) QueueState {
    std::atomic<uint32_t> fast{0};
    UniqueFd signal;               // readable when `granted` may hold requests
    IoRequest* granted = nullptr;  // by state.next_queued; under the guard's mutex
  };

  [[nodiscard]] Status add(QueueState& queue);
  void remove(QueueState& queue) noexcept;

  // True: the request now holds its range [state.first, state.last). False: it waits, and
  // take_granted() for its queue returns it later.
  [[nodiscard]] bool enter(QueueState& queue, IoRequest& request, bool exclusive) noexcept;
  // Gives the range back. A request that never entered is ignored.
  void leave(QueueState& queue, IoRequest& request) noexcept;
  // Makes the queue's signal readable, to wake its thread for other reasons too.
  static void signal(QueueState& queue) noexcept;
  // Clears the queue's signal and returns its granted requests, linked by next_queued.
  [[nodiscard]] IoRequest* take_granted(QueueState& queue) noexcept;

 private:
  [[nodiscard]] bool enter_table(IoRequest& request, bool exclusive) noexcept REQUIRES(mutex_);
  [[nodiscard]] bool may_hold(const IoRequest& request) const noexcept REQUIRES(mutex_);
  void grant_waiting() noexcept REQUIRES(mutex_);

  std::atomic<uint32_t> exclusive_{0};  // exclusive writers that hold or wait
  Mutex mutex_;
  std::vector<QueueState*> queues_ GUARDED_BY(mutex_);
  RequestList held_ GUARDED_BY(mutex_);
  RequestList waiting_ GUARDED_BY(mutex_);
};

}  // namespace strata::device
