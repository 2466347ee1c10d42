// The event loops of the server and the threads that run them.
#pragma once

#include <atomic>
#include <future>
#include <memory>
#include <vector>

#include "common/base/result.h"
#include "common/runtime/async/loop_thread.h"
#include "common/runtime/async/task.h"

namespace strata::async {

// Thread rule: used by the thread that made it; run() from any thread that is none of the loops'.
class LoopThreads {
 public:
  // Starts `count` loops, each on a thread named "loop-N".
  [[nodiscard]] static Result<std::unique_ptr<LoopThreads>> start(uint32_t count);
  // Stops and joins. All tasks must have finished.
  ~LoopThreads() = default;
  LoopThreads(const LoopThreads&) = delete;
  LoopThreads& operator=(const LoopThreads&) = delete;

  [[nodiscard]] std::vector<async::EventLoop*> all() const;

  // Runs the task on one of the loops, round-robin, and blocks until it is done.
  template <typename T>
  [[nodiscard]] T run(async::Task<T> task) {
    CHECK(!async::EventLoop::inside_any(), "an event loop must not block on a task: await it");
    std::promise<T> promise;
    std::future<T> future = promise.get_future();
    // The function object must be copyable, so the task is reached through a pointer; this frame
    // outlives it because it waits below.
    async::Task<T>* source = &task;
    std::promise<T>* target = &promise;
    const size_t turn = turn_.fetch_add(1, std::memory_order_relaxed);
    threads_[turn % threads_.size()]->loop().post(
        [source, target] { finish(std::move(*source), target); });
    return future.get();
  }

 private:
  LoopThreads() = default;
  template <typename T>
  static async::detail::Detached finish(async::Task<T> task, std::promise<T>* target) {
    target->set_value(co_await std::move(task));
  }

  std::vector<std::unique_ptr<async::LoopThread>> threads_;
  std::atomic<size_t> turn_{0};
};

}  // namespace strata::async
