// The per-thread queue of tasks that are suspended in lockstep().
#include "common/runtime/async/lockstep.h"

#include <vector>

#include "common/runtime/async/event_loop.h"

namespace strata::async {
namespace {

struct LockstepQueue {
  std::vector<std::coroutine_handle<>> waiting;
  std::vector<std::coroutine_handle<>> taking;
};
thread_local LockstepQueue steps;

}  // namespace

bool LockstepAwaiter::await_ready() const noexcept {
  return !EventLoop::inside_any();
}

void LockstepAwaiter::await_suspend(std::coroutine_handle<> task) const {
  steps.waiting.push_back(task);
}

void run_lockstep_tasks() {
  LockstepQueue& mine = steps;
  while (!mine.waiting.empty()) {
    mine.taking.swap(mine.waiting);
    for (const std::coroutine_handle<> task : mine.taking) task.resume();
    mine.taking.clear();
  }
}

}  // namespace strata::async
