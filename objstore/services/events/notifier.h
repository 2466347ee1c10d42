// Notifier: lets a task sleep until a deadline, or until it is notified from its own loop.
#pragma once

#include <coroutine>
#include <utility>

#include "common/runtime/async/event_loop.h"

namespace strata::events {

// Thread rule: one loop, one sleeper. A notification is lost if no task is sleeping.
class Notifier final : public async::Timer {
 public:
  struct Sleep {
    Notifier& notifier;
    Deadline deadline;
    [[nodiscard]] bool await_ready() const noexcept { return false; }
    void await_suspend(std::coroutine_handle<> sleeper) const {
      notifier.sleeper_ = sleeper;
      async::EventLoop::current().set_timer(notifier, deadline);
    }
    void await_resume() const noexcept {}
  };
  [[nodiscard]] Sleep wait_until(Deadline deadline) noexcept { return {*this, deadline}; }

  void notify() {
    if (!sleeper_) return;
    async::EventLoop::current().clear_timer(*this);
    async::EventLoop::current().post(std::exchange(sleeper_, {}));
  }
  void expired() noexcept override { std::exchange(sleeper_, {}).resume(); }

 private:
  std::coroutine_handle<> sleeper_;
};

}  // namespace strata::events
