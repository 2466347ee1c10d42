// The job queue's threads, and what follows an attempt.
#include "common/runtime/worker/job_queue.h"

#include <algorithm>

#include "common/base/thread.h"

namespace strata::worker {

Status JobQueue::post(std::function<void()>&& work) {
  const MutexLock lock(mutex_);
  TRY(provide_thread(queue_.size() + 1));
  auto attempt = [once = std::move(work)] {
    once();
    return true;
  };
  enqueue({std::move(attempt)}, {});
  return {};
}

Status JobQueue::every(Duration pause, std::function<void()> work) {
  const MutexLock lock(mutex_);
  TRY(provide_thread(queue_.size() + 1));
  auto attempt = [repeated = std::move(work)] {
    repeated();
    return false;
  };
  enqueue({std::move(attempt), Backoff(pause, pause)}, pause);
  return {};
}

Status JobQueue::retry(const std::string& key, Backoff pauses, std::function<bool()> attempt) {
  const MutexLock lock(mutex_);
  if (stopping_) return {};
  const auto [at, is_new] = keyed_.try_emplace(key);
  Keyed& known = at->second;
  known.again = !is_new && !known.waiting;
  if (known.waiting) queue_.erase(*known.waiting);
  if (!known.again) enqueue({std::move(attempt), pauses, key}, {});
  return provide_thread(queue_.size());
}

void JobQueue::stop() {
  const MutexLock lock(mutex_);
  stopping_ = true;
  keyed_.clear();
  std::erase_if(queue_, [](const auto& one) { return one.second.pauses.has_value(); });
  changed_.notify_all();
  for (Thread& thread : threads_) {
    std::thread last = std::move(thread.handle);
    const MutexUnlock unlocked(mutex_);
    if (last.joinable()) last.join();
  }
}

void JobQueue::clear() {
  stop();
  const MutexLock lock(mutex_);
  stopping_ = false;
}

Status JobQueue::provide_thread(size_t waiting) {
  if (stopping_) return Error(Code::kClosed, "the server stops");
  const auto alive = std::ranges::count(threads_, true, &Thread::alive);
  const auto unused = std::ranges::find(threads_, false, &Thread::alive);
  if (unused == threads_.end() || std::cmp_greater_equal(alive, running_ + waiting)) return {};
  if (unused->handle.joinable()) unused->handle.join();
  Result<std::thread> started = start_thread(what_, [this, unused] { serve(*unused); });
  if (!started.ok()) return alive > 0 ? Status() : started.error();
  *unused = {std::move(*started), true};
  return {};
}

void JobQueue::enqueue(Job job, Duration delay) {
  const auto at = queue_.emplace(Deadline::after(delay).when(), std::move(job));
  if (const std::optional<std::string>& key = at->second.key) keyed_[*key].waiting = at;
  changed_.notify_all();
}

void JobQueue::serve(Thread& self) {
  name_this_thread(what_);
  UniqueLock lock(mutex_);
  while (!queue_.empty() || (!stopping_ && idle_ == IdleThreads::kKeep)) {
    if (queue_.empty()) {
      changed_.wait(lock);
    } else if (const SteadyTime due = queue_.begin()->first; due > SteadyTime::clock::now()) {
      changed_.wait_until(lock, due);
    } else {
      run(std::move(queue_.extract(queue_.begin()).mapped()));
    }
  }
  self.alive = false;
}

void JobQueue::run(Job job) {
  if (job.key) keyed_[*job.key] = {};
  ++running_;
  mutex_.unlock();
  bool done = job.attempt();
  if (!job.pauses) job.attempt = nullptr;  // releasing what it holds may block too
  mutex_.lock();
  --running_;
  if (stopping_ || !job.pauses) return;
  Duration pause = job.pauses->next();
  if (job.key && keyed_[*job.key].again) {
    job.pauses->reset();
    pause = {};
    done = false;
  }
  if (done && job.key) keyed_.erase(*job.key);
  if (!done) enqueue(std::move(job), pause);
}

}  // namespace strata::worker
