// MemoryTurns: the queue of threads.
#include "blockdev/export/nbd/memory_turns.h"

#include <algorithm>

namespace strata::nbd {

void MemoryTurns::join(ring::Ring& thread, Rank rank) noexcept {
  const MutexLock lock(mutex_);
  const auto later = std::ranges::find_if(
      waiting_, [rank](const Waiter& other) { return rank.goes_before(other.rank); });
  waiting_.insert(later, {.thread = &thread, .rank = rank});
  first_.store(waiting_.front().thread);
  // Its attempt may have failed only because it was not the first then.
  if (waiting_.front().thread == &thread) thread.wake();
}

void MemoryTurns::leave(ring::Ring& thread) noexcept {
  const MutexLock lock(mutex_);
  std::erase_if(waiting_, [&thread](const Waiter& one) { return one.thread == &thread; });
  first_.store(waiting_.empty() ? nullptr : waiting_.front().thread);
  if (!waiting_.empty()) waiting_.front().thread->wake();
}

void MemoryTurns::wake_first() noexcept {
  const MutexLock lock(mutex_);
  if (!waiting_.empty()) waiting_.front().thread->wake();
}

}  // namespace strata::nbd
