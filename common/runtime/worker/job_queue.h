// JobQueue: runs jobs that may block on threads of its own: once, periodically, or until they
// succeed. Jobs begin in the order in which they are due. Threads start on demand.
//
// The queue is not durable. Declare it after the members that its jobs use.
//
// Thread rule: any thread; stop() and clear() not from a job.
#pragma once

#include <condition_variable>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "common/base/backoff.h"
#include "common/base/mutex.h"
#include "common/base/result.h"

namespace strata::worker {

class JobQueue {
 public:
  // If threads are kept, no job lacks one after the first.
  enum class IdleThreads : uint8_t { kKeep, kEnd };

  // what: the work, for errors and the threads' names.
  explicit JobQueue(std::string what, size_t threads_max = 1, IdleThreads idle = IdleThreads::kKeep)
      : what_(std::move(what)), idle_(idle), threads_(threads_max) {}
  ~JobQueue() { stop(); }
  JobQueue(const JobQueue&) = delete;
  JobQueue& operator=(const JobQueue&) = delete;

  // kBusy if there is no thread and none can be started; kClosed after stop(). `work` is moved from
  // only if it will run.
  [[nodiscard]] Status post(std::function<void()>&& work);
  // Runs `work` after each pause, until stop(). Fails like post().
  [[nodiscard]] Status every(Duration pause, std::function<void()> work);
  // Runs `attempt` until it returns true, and at least once after this call. If the key's job is
  // still there, that job is due at once instead; it never runs on two threads. After kBusy the job
  // waits until another call starts a thread.
  [[nodiscard]] Status retry(const std::string& key, Backoff pauses, std::function<bool()> attempt);

  // Finishes the posted jobs and the running attempts, and drops the others.
  void stop();
  // Like stop(), but takes new jobs afterwards.
  void clear();

 private:
  struct Job {
    std::function<bool()> attempt;    // returns whether the job is done
    std::optional<Backoff> pauses{};  // absent: it runs once
    std::optional<std::string> key{};
  };
  using Queue = std::multimap<SteadyTime, Job>;  // by when they are due
  struct Keyed {
    std::optional<Queue::iterator> waiting;  // absent: it is running
    bool again = false;                      // retry() was called during this attempt
  };
  struct Thread {
    std::thread handle;
    bool alive = false;
  };

  // Starts a thread unless one is free for each of `waiting` jobs.
  [[nodiscard]] Status provide_thread(size_t waiting) REQUIRES(mutex_);
  void enqueue(Job job, Duration delay) REQUIRES(mutex_);
  void serve(Thread& self);
  void run(Job job) REQUIRES(mutex_);

  const std::string what_;
  const IdleThreads idle_;
  Mutex mutex_;
  std::condition_variable changed_;
  Queue queue_ GUARDED_BY(mutex_);
  std::map<std::string, Keyed> keyed_ GUARDED_BY(mutex_);
  std::vector<Thread> threads_ GUARDED_BY(mutex_);
  size_t running_ GUARDED_BY(mutex_) = 0;  // jobs
  bool stopping_ GUARDED_BY(mutex_) = false;
};

}  // namespace strata::worker
