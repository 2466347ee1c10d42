// EventLoop: runs coroutines, timers and I/O completions on one thread, over one ring::Ring.
//
// Thread rule: an EventLoop belongs to the thread that runs it; post() and stop() come from any
// thread. Awaitables are used inside tasks that run on the loop.
#pragma once

#include <atomic>
#include <coroutine>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "common/base/result.h"
#include "common/base/thread_checker.h"
#include "common/runtime/async/frame_pool.h"
#include "common/runtime/async/task.h"
#include "common/runtime/async/timer_heap.h"
#include "common/runtime/ring/ring.h"

namespace strata::async {

class EventLoop {
 public:
  [[nodiscard]] static Result<std::unique_ptr<EventLoop>> create(ring::RingOptions options = {});
  ~EventLoop();
  EventLoop(const EventLoop&) = delete;
  EventLoop& operator=(const EventLoop&) = delete;

  // The loop whose run() this thread is inside; CHECK fails outside one.
  [[nodiscard]] static EventLoop& current() noexcept;
  [[nodiscard]] static bool inside_any() noexcept;

  // Runs until stop(); work posted before that still runs. Fails only if the ring broke.
  [[nodiscard]] Status run();
  void stop() noexcept;

  // Runs the handle or function on the loop's thread, in order. Any thread; never blocks. The loop
  // must be alive when the call begins; if the posted work destroys it, the destructor waits for
  // this call to return.
  void post(std::coroutine_handle<> handle);
  void post(std::function<void()> function);

  void set_timer(Timer& timer, Deadline deadline);
  void clear_timer(Timer& timer) noexcept;

  [[nodiscard]] ring::Ring& ring() noexcept { return *ring_; }
  [[nodiscard]] SteadyTime now() const noexcept { return std::chrono::steady_clock::now(); }

 private:
  explicit EventLoop(std::unique_ptr<ring::Ring> ring) : ring_(std::move(ring)) {}
  struct Posted {
    std::coroutine_handle<> handle;
    std::function<void()> function;
  };
  void enqueue(Posted item);
  void run_posted() REQUIRES(thread_);
  void wake_for_posted() noexcept;
  void run_timers() noexcept REQUIRES(thread_);
  std::unique_ptr<ring::Ring> ring_;
  ThreadChecker thread_;
  FramePool frames_ GUARDED_BY(thread_);
  TimerHeap timers_ GUARDED_BY(thread_);
  bool posted_to_itself_ GUARDED_BY(thread_) = false;  // since run_posted last began
  std::atomic<bool> stopping_{false};
  // The number of threads inside post(). Posted work may let the owner destroy the loop before the
  // posting thread has finished waking it.
  std::atomic<uint32_t> posting_{0};
  Mutex posted_mutex_;
  std::vector<Posted> posted_ GUARDED_BY(posted_mutex_);
  std::vector<Posted> running_ GUARDED_BY(thread_);
};

// co_await sleep_until(deadline).
class SleepAwaiter final : public Timer {
 public:
  explicit SleepAwaiter(Deadline deadline) noexcept : deadline_(deadline) {}
  [[nodiscard]] bool await_ready() const noexcept { return false; }
  void await_suspend(std::coroutine_handle<> waiter) {
    waiter_ = waiter;
    EventLoop::current().set_timer(*this, deadline_);
  }
  void await_resume() const noexcept {}
  void expired() noexcept override { waiter_.resume(); }

 private:
  Deadline deadline_;
  std::coroutine_handle<> waiter_;
};
[[nodiscard]] inline SleepAwaiter sleep_until(Deadline deadline) {
  return SleepAwaiter(deadline);
}

// Runs the task on the loop from outside until it is done, then leaves the loop. For start-up,
// shutdown and tests: the loop must not be running.
template <typename T>
[[nodiscard]] Result<T> run_until_complete(EventLoop& loop, Task<T> task);

namespace detail {
template <typename T>
Detached complete_into(EventLoop& loop, Task<T> task, std::optional<T>& out) {
  {
    Task<T> mine = std::move(task);
    T value = co_await std::move(mine);
    out.emplace(std::move(value));
  }
  loop.stop();
}
inline Detached complete_into(EventLoop& loop, Task<void> task, bool& out) {
  {
    Task<void> mine = std::move(task);
    co_await std::move(mine);
  }
  out = true;
  loop.stop();
}
}  // namespace detail

template <typename T>
Result<T> run_until_complete(EventLoop& loop, Task<T> task) {
  if constexpr (std::is_void_v<T>) {
    bool done = false;
    loop.post([&] { detail::complete_into(loop, std::move(task), done); });
    TRY(loop.run());
    CHECK(done, "somebody else stopped the loop");
    return {};
  } else {
    std::optional<T> value;
    loop.post([&] { detail::complete_into(loop, std::move(task), value); });
    TRY(loop.run());
    CHECK(value.has_value(), "somebody else stopped the loop");
    return std::move(*value);
  }
}

}  // namespace strata::async
