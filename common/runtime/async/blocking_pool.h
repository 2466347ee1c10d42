// BlockingPool: the thread pool on which event loops run all blocking calls (files, RocksDB).
//
// co_await pool.run(function) calls the function on a pool thread and resumes on the awaiting loop.
// When jobs wait and no thread has become free for kStuckAfter, as when a disk hangs, more threads
// are started, up to kGrowth times as many: jobs that do not need that disk keep running.
//
// Thread rule: run() on any event loop; construction and destruction outside the pool. The
// destructor runs what is queued, then joins; nobody may be awaiting any more.
#pragma once

#include <chrono>
#include <condition_variable>
#include <coroutine>
#include <deque>
#include <optional>
#include <string>
#include <thread>
#include <type_traits>
#include <vector>

#include "common/base/mutex.h"
#include "common/runtime/async/event_loop.h"

namespace strata::async {

class BlockingPool {
 public:
  static constexpr std::chrono::milliseconds kStuckAfter{100};
  static constexpr size_t kGrowth = 4;

  class Job {
   public:
    virtual void execute() noexcept = 0;

   protected:
    ~Job() = default;
  };

  // name: what the threads are called in ps and gdb, 12 characters at most.
  BlockingPool(std::string name, size_t threads);
  ~BlockingPool();
  BlockingPool(const BlockingPool&) = delete;
  BlockingPool& operator=(const BlockingPool&) = delete;

  template <typename F>
  class RunAwaiter final : public Job {
   public:
    using Value = std::invoke_result_t<F>;
    static_assert(!std::is_void_v<Value>, "return a Status");
    RunAwaiter(BlockingPool& pool, F function) : pool_(pool), function_(std::move(function)) {}
    [[nodiscard]] bool await_ready() const noexcept { return false; }
    void await_suspend(std::coroutine_handle<> waiter) {
      waiter_ = waiter;
      loop_ = &EventLoop::current();
      pool_.enqueue(*this);
    }
    [[nodiscard]] Value await_resume() { return std::move(*value_); }
    void execute() noexcept override {
      value_.emplace(function_());
      loop_->post(waiter_);
    }

   private:
    BlockingPool& pool_;
    F function_;
    EventLoop* loop_ = nullptr;
    std::coroutine_handle<> waiter_;
    std::optional<Value> value_;
  };

  // The function must not throw. GCC 12: name the lambda first, then co_await
  // pool.run(std::move(it)).
  template <typename F>
  [[nodiscard]] RunAwaiter<F> run(F function) {
    return RunAwaiter<F>(*this, std::move(function));
  }

  // The job must stay alive until it has executed.
  void enqueue(Job& job);
  [[nodiscard]] size_t queued() const;

 private:
  void work();
  // The watchdog thread: starts more threads when jobs are stuck.
  void run_watchdog();

  const std::string name_;
  const size_t threads_max_;
  mutable Mutex mutex_;
  std::condition_variable available_;
  std::condition_variable watchdog_needed_;  // wakes the watchdog
  std::deque<Job*> jobs_ GUARDED_BY(mutex_);
  size_t idle_ GUARDED_BY(mutex_) = 0;               // threads that wait for a job
  uint64_t begun_ GUARDED_BY(mutex_) = 0;            // jobs so far
  bool watchdog_active_ GUARDED_BY(mutex_) = false;  // the watchdog checks for progress
  bool stopping_ GUARDED_BY(mutex_) = false;
  std::vector<std::thread> threads_ GUARDED_BY(mutex_);
  std::thread watchdog_;
};

}  // namespace strata::async
