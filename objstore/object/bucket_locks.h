// Per-bucket reader-writer locks for coroutines. Commits hold a bucket's lock shared; creating,
// reconfiguring or deleting the bucket holds it exclusively.
//
// Waiters queue in FIFO order and resume on their own event loop. An exclusive waiter blocks later
// arrivals, so that a busy bucket can be deleted. Buckets hash to a fixed number of stripes and may
// block each other, so a task holds one stripe at a time and takes no other lock meanwhile.
#pragma once

#include <array>
#include <coroutine>
#include <cstdint>
#include <string_view>

#include "common/base/mutex.h"
#include "common/runtime/async/event_loop.h"

namespace strata::object {

// Thread rule: any event loop. A guard may be released on a different thread.
class AsyncSharedMutex {
 public:
  class Guard {
   public:
    Guard() = default;
    Guard(Guard&& other) noexcept
        : owner_(std::exchange(other.owner_, nullptr)), exclusive_(other.exclusive_) {}
    Guard& operator=(Guard&& other) noexcept;
    Guard(const Guard&) = delete;
    Guard& operator=(const Guard&) = delete;
    ~Guard() { release(); }
    void release() noexcept;

   private:
    friend class AsyncSharedMutex;
    Guard(AsyncSharedMutex* owner, bool exclusive) noexcept
        : owner_(owner), exclusive_(exclusive) {}
    AsyncSharedMutex* owner_ = nullptr;
    bool exclusive_ = false;
  };

  // Lives in the waiting coroutine's frame and is linked into the lock's queue while it waits.
  class Awaiter {
   public:
    Awaiter(AsyncSharedMutex& owner, bool exclusive) noexcept
        : owner_(owner), exclusive_(exclusive) {}
    [[nodiscard]] bool await_ready() const noexcept { return false; }
    [[nodiscard]] bool await_suspend(std::coroutine_handle<> waiter);
    [[nodiscard]] Guard await_resume() const noexcept { return Guard(&owner_, exclusive_); }

   private:
    friend class AsyncSharedMutex;
    AsyncSharedMutex& owner_;
    bool exclusive_;
    // While it is in the queue, the owner's mutex_ guards these three.
    async::EventLoop* loop_ = nullptr;
    std::coroutine_handle<> waiter_;
    Awaiter* next_ = nullptr;
  };

  AsyncSharedMutex() = default;
  AsyncSharedMutex(const AsyncSharedMutex&) = delete;
  AsyncSharedMutex& operator=(const AsyncSharedMutex&) = delete;

  // AsyncSharedMutex::Guard guard = co_await mutex.lock_shared();
  [[nodiscard]] Awaiter lock_shared() noexcept { return {*this, false}; }
  [[nodiscard]] Awaiter lock_exclusive() noexcept { return {*this, true}; }

 private:
  void unlock(bool exclusive) noexcept;
  // Resumes the waiters that can take the lock now.
  void admit() noexcept REQUIRES(mutex_);

  Mutex mutex_;
  uint64_t shared_holders_ GUARDED_BY(mutex_) = 0;
  bool held_exclusively_ GUARDED_BY(mutex_) = false;  // then shared_holders_ is 0
  Awaiter* first_ GUARDED_BY(mutex_) = nullptr;
  Awaiter* last_ GUARDED_BY(mutex_) = nullptr;
};

class BucketLocks {
 public:
  [[nodiscard]] AsyncSharedMutex& of(std::string_view bucket) noexcept {
    return locks_[std::hash<std::string_view>{}(bucket) % kStripes];
  }
  [[nodiscard]] auto& all() noexcept { return locks_; }

 private:
  static constexpr size_t kStripes = 256;
  std::array<AsyncSharedMutex, kStripes> locks_;
};

}  // namespace strata::object
