// co_await in_step(): lets the other tasks of this turn of the loop come as far.
//
// A request runs through several times the code that a processor's first caches hold, so requests
// that are served one after the other each fetch all of it again. When those that arrived together
// take each step together, only the first one does. Nothing is waited for: all have gone on before
// the loop next enters the kernel, which is also when their answers would have left.
//
// Thread rule: any thread; off a loop it does nothing.
#pragma once

#include <coroutine>

namespace strata::async {

struct StepAwaiter {
  [[nodiscard]] bool await_ready() const noexcept;
  void await_suspend(std::coroutine_handle<> task) const;
  void await_resume() const noexcept {}
};
[[nodiscard]] inline StepAwaiter in_step() noexcept {
  return {};
}

// For the loop: lets this thread's tasks take their steps, in the order in which they came, until
// each has ended or waits for something else.
void take_steps();

}  // namespace strata::async
