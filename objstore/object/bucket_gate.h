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

#include "common/async/event_loop.h"
#include "common/base/mutex.h"

namespace strata::object {

// Thread rule: any event loop. A guard may be released on a different thread.
class SharedGate {
 public:
  class Pass {
   public:
    Pass() = default;
    Pass(Pass&& other) noexcept
        : gate_(std::exchange(other.gate_, nullptr)), alone_(other.alone_) {}
    Pass& operator=(Pass&& other) noexcept;
    Pass(const Pass&) = delete;
    Pass& operator=(const Pass&) = delete;
    ~Pass() { release(); }
    void release() noexcept;

   private:
    friend class SharedGate;
    Pass(SharedGate* gate, bool alone) noexcept : gate_(gate), alone_(alone) {}
    SharedGate* gate_ = nullptr;
    bool alone_ = false;
  };

  // Lives in the waiting coroutine's frame and is linked into the lock's queue while it waits.
  class Awaiter {
   public:
    Awaiter(SharedGate& gate, bool alone) noexcept : gate_(gate), alone_(alone) {}
    [[nodiscard]] bool await_ready() const noexcept { return false; }
    [[nodiscard]] bool await_suspend(std::coroutine_handle<> waiter);
    [[nodiscard]] Pass await_resume() const noexcept { return Pass(&gate_, alone_); }

   private:
    friend class SharedGate;
    SharedGate& gate_;
    bool alone_;
    // While it is in the queue, the owner's mutex_ guards these three.
    async::EventLoop* loop_ = nullptr;
    std::coroutine_handle<> waiter_;
    Awaiter* next_ = nullptr;
  };

  SharedGate() = default;
  SharedGate(const SharedGate&) = delete;
  SharedGate& operator=(const SharedGate&) = delete;

  // AsyncSharedMutex::Guard guard = co_await mutex.lock_shared();
  [[nodiscard]] Awaiter share() noexcept { return {*this, false}; }
  [[nodiscard]] Awaiter alone() noexcept { return {*this, true}; }

 private:
  void leave(bool alone) noexcept;
  // Resumes the waiters that can take the lock now.
  void admit() noexcept REQUIRES(mutex_);

  Mutex mutex_;
  uint64_t sharing_ GUARDED_BY(mutex_) = 0;
  bool taken_alone_ GUARDED_BY(mutex_) = false;  // then sharing_ is 0
  Awaiter* first_ GUARDED_BY(mutex_) = nullptr;
  Awaiter* last_ GUARDED_BY(mutex_) = nullptr;
};

class BucketGate {
 public:
  [[nodiscard]] SharedGate& of(std::string_view bucket) noexcept {
    return gates_[std::hash<std::string_view>{}(bucket) % kGates];
  }
  [[nodiscard]] auto& all() noexcept { return gates_; }

 private:
  static constexpr size_t kGates = 256;
  std::array<SharedGate, kGates> gates_;
};

}  // namespace strata::object
