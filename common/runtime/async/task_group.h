// TaskGroup: counts the tasks that a component has spawned, so that its stop() can wait for them.
//
// Thread rule: a group belongs to one event loop.
#pragma once

#include <coroutine>
#include <cstdint>
#include <utility>

#include "common/base/check.h"
#include "common/base/thread_checker.h"
#include "common/runtime/async/task.h"

namespace strata::async {

class TaskGroup {
 public:
  TaskGroup() = default;
  TaskGroup(const TaskGroup&) = delete;
  TaskGroup& operator=(const TaskGroup&) = delete;
  ~TaskGroup() { CHECK(active_ == 0, "a gate is closed and awaited before it dies"); }

  [[nodiscard]] bool closed() const noexcept {
    thread_.check();
    return closed_;
  }
  [[nodiscard]] uint64_t active() const noexcept {
    thread_.check();
    return active_;
  }

  // From now on spawn() refuses new tasks.
  void close() noexcept {
    thread_.check();
    closed_ = true;
  }

  struct Empty {
    TaskGroup& group;
    [[nodiscard]] bool await_ready() const noexcept { return group.active() == 0; }
    void await_suspend(std::coroutine_handle<> waiter) const noexcept {
      group.thread_.check();
      CHECK(!group.waiter_, "one waiter a gate");
      group.waiter_ = waiter;
    }
    void await_resume() const noexcept {}
  };
  // co_await group.empty() waits until all tasks have finished. Call close() first.
  [[nodiscard]] Empty empty() noexcept { return Empty{*this}; }

  void enter() noexcept {
    thread_.check();
    ++active_;
  }
  void leave() noexcept {
    thread_.check();
    CHECK(active_ > 0);
    if (--active_ == 0 && waiter_) std::exchange(waiter_, {}).resume();
  }

 private:
  ThreadChecker thread_;
  uint64_t active_ GUARDED_BY(thread_) = 0;
  bool closed_ GUARDED_BY(thread_) = false;
  std::coroutine_handle<> waiter_ GUARDED_BY(thread_);
};

namespace detail {
inline Detached run_in_group(TaskGroup& group, Task<void> task) {
  {
    Task<void> mine = std::move(task);
    co_await std::move(mine);
  }  // The task's frame, with all that it holds, is gone before the task leaves the group.
  group.leave();
}
}  // namespace detail

// Starts the task on the current loop, now, in the group. False (task dropped) if it is closed.
inline bool spawn(TaskGroup& group, Task<void> task) {
  if (group.closed()) return false;
  group.enter();
  detail::run_in_group(group, std::move(task));
  return true;
}

}  // namespace strata::async
