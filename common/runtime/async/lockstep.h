// co_await lockstep(): yields until the other tasks of this loop turn have caught up, to reduce
// instruction cache misses.
//
// A request executes several times more code than the CPU's first caches hold, so requests served
// one after another each fetch all of it again. If requests that arrived together run each stage
// together, only the first one does. No wait is added: all tasks resume before the loop next enters
// the kernel, which is when their responses would have been sent anyway.
//
// Thread rule: any thread; off a loop it does nothing.
#pragma once

#include <coroutine>

namespace strata::async {

struct LockstepAwaiter {
  [[nodiscard]] bool await_ready() const noexcept;
  void await_suspend(std::coroutine_handle<> task) const;
  void await_resume() const noexcept {}
};
[[nodiscard]] inline LockstepAwaiter lockstep() noexcept {
  return {};
}

// Called by the loop: resumes this thread's tasks in arrival order, until each has finished or
// waits for something else.
void run_lockstep_tasks();

}  // namespace strata::async
