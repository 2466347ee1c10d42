// MemoryTurns: the order in which queue threads may go over the process's memory limit. Without it,
// a thread that frees a buffer would take the memory again before another has woken.
//
// The threads stay out of the MemoryAccount's own queue: one request can need more than its whole
// capacity, and would hold up the object server there.
//
// Thread rule: any thread, which is known by its ring. It leaves before that is destroyed.
#pragma once

#include <atomic>
#include <cstdint>
#include <vector>

#include "common/base/mutex.h"
#include "common/runtime/ring/ring.h"

namespace strata::nbd {

// Orders the requests that wait for buffers, on one thread and among threads.
struct Rank {
  [[nodiscard]] bool goes_before(const Rank& other) const noexcept {
    return round == other.round ? arrival < other.arrival : round < other.round;
  }

  uint64_t round = 0;
  uint64_t arrival = 0;  // 0: it has no rank yet
};

class MemoryTurns {
 public:
  // How many later requests with priority may pass another. Without a bound they could starve it.
  static constexpr uint64_t kPassesMax = 8;

  [[nodiscard]] Rank next_rank(bool has_priority) noexcept {
    return {.round = has_priority ? rounds_.fetch_add(1) : rounds_.load() + kPassesMax,
            .arrival = arrivals_.fetch_add(1) + 1};
  }
  // No other thread waits before this one.
  [[nodiscard]] bool may_go(const ring::Ring& thread) const noexcept {
    const ring::Ring* const first = first_.load();
    return first == nullptr || first == &thread;
  }
  // rank: of the request that the thread waits with.
  void join(ring::Ring& thread, Rank rank) noexcept;
  // Wakes the thread that is then the first.
  void leave(ring::Ring& thread) noexcept;
  // Call after memory has been freed.
  void wake_first() noexcept;

 private:
  struct Waiter {
    ring::Ring* thread = nullptr;
    Rank rank;
  };

  std::atomic<uint64_t> arrivals_{0};
  std::atomic<uint64_t> rounds_{0};  // one for each request with priority
  Mutex mutex_;
  std::vector<Waiter> waiting_ GUARDED_BY(mutex_);
  std::atomic<const ring::Ring*> first_{nullptr};  // of waiting_, for reading without the lock
};

}  // namespace strata::nbd
