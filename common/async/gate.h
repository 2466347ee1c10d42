// TaskGroup: counts the tasks that a component has spawned, so that its stop() can wait for them.
//
// Thread rule: a group belongs to one event loop.
#pragma once

#include <coroutine>
#include <cstdint>
#include <utility>

#include "common/async/task.h"
#include "common/base/check.h"
#include "common/base/thread_checker.h"

namespace strata::async {

class Gate {
 public:
  Gate() = default;
  Gate(const Gate&) = delete;
  Gate& operator=(const Gate&) = delete;
  ~Gate() { CHECK(inside_ == 0, "a gate is closed and awaited before it dies"); }

  [[nodiscard]] bool closed() const noexcept {
    thread_.check();
    return closed_;
  }
  [[nodiscard]] uint64_t inside() const noexcept {
    thread_.check();
    return inside_;
  }

  // From now on spawn() refuses new tasks.
  void close() noexcept {
    thread_.check();
    closed_ = true;
  }

  struct Empty {
    Gate& gate;
    [[nodiscard]] bool await_ready() const noexcept { return gate.inside() == 0; }
    void await_suspend(std::coroutine_handle<> waiter) const noexcept {
      gate.thread_.check();
      CHECK(!gate.waiter_, "one waiter a gate");
      gate.waiter_ = waiter;
    }
    void await_resume() const noexcept {}
  };
  // co_await group.empty() waits until all tasks have finished. Call close() first.
  [[nodiscard]] Empty empty() noexcept { return Empty{*this}; }

  void enter() noexcept {
    thread_.check();
    ++inside_;
  }
  void leave() noexcept {
    thread_.check();
    CHECK(inside_ > 0);
    if (--inside_ == 0 && waiter_) std::exchange(waiter_, {}).resume();
  }

 private:
  ThreadChecker thread_;
  uint64_t inside_ GUARDED_BY(thread_) = 0;
  bool closed_ GUARDED_BY(thread_) = false;
  std::coroutine_handle<> waiter_ GUARDED_BY(thread_);
};

namespace detail {
inline Detached run_in_gate(Gate& gate, Task<void> task) {
  {
    Task<void> mine = std::move(task);
    co_await std::move(mine);
  }  // The task's frame, with all that it holds, is gone before it counts as having left.
  gate.leave();
}
}  // namespace detail

// Starts the task on the current loop, now, in the group. False (task dropped) if it is closed.
inline bool spawn(Gate& gate, Task<void> task) {
  if (gate.closed()) return false;
  gate.enter();
  detail::run_in_gate(gate, std::move(task));
  return true;
}

}  // namespace strata::async
