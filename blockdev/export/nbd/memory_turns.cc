// MemoryTurns: the queue of threads.
#include "blockdev/export/nbd/memory_turns.h"

namespace strata::nbd {

void MemoryTurns::join(ring::Ring& thread) noexcept {
  const MutexLock lock(mutex_);
  waiting_.push_back(&thread);
  first_.store(waiting_.front());
  // Between this thread's attempt and now, memory may have been freed or the last turn have ended.
  if (waiting_.size() == 1) thread.wake();
}

void MemoryTurns::leave(ring::Ring& thread) noexcept {
  const MutexLock lock(mutex_);
  std::erase(waiting_, &thread);
  first_.store(waiting_.empty() ? nullptr : waiting_.front());
  if (!waiting_.empty()) waiting_.front()->wake();
}

void MemoryTurns::wake_first() noexcept {
  const MutexLock lock(mutex_);
  if (!waiting_.empty()) waiting_.front()->wake();
}

}  // namespace strata::nbd
