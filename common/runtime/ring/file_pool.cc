// Starts FilePool's threads on demand, runs jobs on them and returns the completions.
#include "common/runtime/ring/file_pool.h"

#include <pthread.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <map>
#include <system_error>
#include <thread>

#include "common/base/mutex.h"

namespace strata::ring {
namespace {

constexpr std::chrono::seconds kIdleTime{10};

// The job may be freed once it is queued, and the queue once `outstanding` drops to zero.
void hand_back(Job& job) noexcept {
  CompletionQueue& completions = *job.completions;
  Job* newest = completions.newest.load(std::memory_order_relaxed);
  do {
    job.next = newest;
  } while (!completions.newest.compare_exchange_weak(newest, &job, std::memory_order_release,
                                                     std::memory_order_relaxed));
  completions.notifier.notify();
  completions.outstanding.fetch_sub(1, std::memory_order_release);
}

}  // namespace

struct FilePool::State {
  Mutex mutex;
  std::condition_variable available;
  JobList jobs GUARDED_BY(mutex);
  uint32_t threads GUARDED_BY(mutex) = 0;
  uint32_t idle GUARDED_BY(mutex) = 0;    // waiting threads that were not signalled
  uint32_t called GUARDED_BY(mutex) = 0;  // signalled threads that have not woken up yet
  bool stopping GUARDED_BY(mutex) = false;
};

std::shared_ptr<FilePool> FilePool::of_device(uint64_t device) {
  static struct {
    Mutex mutex;
    std::map<uint64_t, std::weak_ptr<FilePool>> by_device GUARDED_BY(mutex);
  } pools;
  const MutexLock lock(pools.mutex);
  std::erase_if(pools.by_device, [](const auto& one) { return one.second.expired(); });
  std::weak_ptr<FilePool>& known = pools.by_device[device];
  std::shared_ptr<FilePool> pool = known.lock();
  if (pool == nullptr) {
    pool = std::make_shared<FilePool>();
    known = pool;
  }
  return pool;
}

FilePool::FilePool() : state_(std::make_shared<State>()) {}

FilePool::~FilePool() {
  {
    const MutexLock lock(state_->mutex);
    CHECK(state_->jobs.empty(), "a file pool was destroyed before its jobs were done");
    state_->stopping = true;
  }
  state_->available.notify_all();
}

void FilePool::add(JobList& jobs, uint32_t count) noexcept {
  uint32_t to_call = 0;
  uint32_t to_start = 0;
  {
    const MutexLock lock(state_->mutex);
    while (Job* const job = jobs.take()) {
      job->begun = false;
      state_->jobs.add(*job);
    }
    to_call = std::min(count, state_->idle);
    state_->idle -= to_call;
    state_->called += to_call;
    to_start = std::min(count - to_call, kThreadsMax - state_->threads);
    state_->threads += to_start;
  }
  for (uint32_t i = 0; i < to_call; ++i) state_->available.notify_one();
  for (; to_start > 0; --to_start) {
    try {
      std::thread([state = state_] { work(state); }).detach();
    } catch (const std::system_error&) {
      break;  // a limit on processes
    }
  }
  if (to_start == 0) return;
  UniqueLock lock(state_->mutex);
  state_->threads -= to_start;
  if (state_->threads > 0) return;
  // No thread could be started, so the calling thread runs the jobs.
  while (Job* const job = state_->jobs.take()) {
    job->begun = true;
    lock.unlock();
    job->result = run_blocking(*job);
    hand_back(*job);
    lock.lock();
  }
}

bool FilePool::withdraw(Job& job) noexcept {
  const MutexLock lock(state_->mutex);
  if (job.begun) return false;
  state_->jobs.remove(job);
  return true;
}

void FilePool::work(const std::shared_ptr<State>& state) noexcept {
  pthread_setname_np(pthread_self(), "file-io");
  UniqueLock lock(state->mutex);
  for (;;) {
    while (Job* const job = state->jobs.take()) {
      job->begun = true;
      lock.unlock();
      job->result = run_blocking(*job);
      hand_back(*job);
      lock.lock();
    }
    if (state->stopping) break;
    ++state->idle;
    const bool timed_out = state->available.wait_for(lock, kIdleTime) == std::cv_status::timeout;
    if (state->called > 0) {
      --state->called;
      continue;
    }
    --state->idle;
    if (timed_out && state->jobs.empty()) break;
  }
  --state->threads;
}

}  // namespace strata::ring
