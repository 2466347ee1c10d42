// MemoryTurns: the order in which queue threads may go over the process's memory limit. Without it,
// a thread that frees a buffer would take the memory again before another has woken.
//
// The threads stay out of the MemoryAccount's own queue: one request can need more than its whole
// capacity, and would hold up the object server there.
//
// Thread rule: any thread, which is known by its ring. It leaves before that is destroyed.
#pragma once

#include <atomic>
#include <vector>

#include "common/base/mutex.h"
#include "common/runtime/ring/ring.h"

namespace strata::nbd {

class MemoryTurns {
 public:
  // No other thread waits before this one.
  [[nodiscard]] bool may_go(const ring::Ring& thread) const noexcept {
    const ring::Ring* const first = first_.load();
    return first == nullptr || first == &thread;
  }
  void join(ring::Ring& thread) noexcept;
  // Wakes the thread that is then the first.
  void leave(ring::Ring& thread) noexcept;
  // Call after memory has been freed.
  void wake_first() noexcept;

 private:
  Mutex mutex_;
  std::vector<ring::Ring*> waiting_ GUARDED_BY(mutex_);
  std::atomic<const ring::Ring*> first_{nullptr};  // of waiting_, for reading without the lock
};

}  // namespace strata::nbd
