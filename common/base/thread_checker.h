// ThreadChecker: asserts that state without a mutex is used by one thread only.
//
// Mark the state GUARDED_BY the checker. Clang then asks for a check() in front of every use.
#pragma once

#include <atomic>
#include <source_location>
#include <thread>

#include "common/base/thread_annotations.h"

namespace strata {

class CAPABILITY("thread") ThreadChecker {
 public:
  // The first thread that calls this is the owner. For any other a CHECK fails, at the caller's
  // line.
  void check(std::source_location where = std::source_location::current()) const noexcept
      ASSERT_CAPABILITY(this) {
    if (owner_.load(std::memory_order_relaxed) != std::this_thread::get_id()) [[unlikely]]
      take(where);
  }
  // The next thread to check is the owner. This orders no memory: the hand-over itself must, by a
  // thread's start or join, or by a mutex.
  void detach() noexcept { owner_.store({}, std::memory_order_relaxed); }

 private:
  void take(std::source_location where) const noexcept;

  mutable std::atomic<std::thread::id> owner_{};
};

}  // namespace strata
