// The retry queue's on-demand threads and backoff.
#include "blockdev/api/resources/retry_queue.h"

#include <algorithm>
#include <utility>

#include "common/base/log.h"
#include "common/base/thread.h"

namespace strata::cloud {
namespace {

constexpr std::chrono::milliseconds kRetryPauseMin{10};
constexpr std::chrono::milliseconds kRetryPauseMax{1000};

}  // namespace

void RetryQueue::add(const std::string& item) {
  const MutexLock lock(mutex_);
  if (stopping_) return;
  Waiting& added = waiting_[item];
  added.due = std::chrono::steady_clock::now();
  added.pause = {};
  woken_.notify_all();
  const auto idle = std::ranges::find(runners_, false, &Runner::running);
  const auto running = std::ranges::count(runners_, true, &Runner::running);
  if (idle == runners_.end() || std::cmp_greater_equal(running, waiting_.size())) return;
  if (idle->thread.joinable()) idle->thread.join();
  auto started = start_thread("finishing changes to volumes", [this, idle] { run(*idle); });
  if (!started.ok()) {
    // The next add() tries again to start a thread.
    log::warning("disks.errands_wait", {{"error", started.error().message}});
    return;
  }
  idle->thread = std::move(started).value();
  idle->running = true;
}

void RetryQueue::stop() {
  UniqueLock lock(mutex_);
  stopping_ = true;
  woken_.notify_all();
  for (Runner& runner : runners_) {
    std::thread last = std::move(runner.thread);
    lock.unlock();
    if (last.joinable()) last.join();
    lock.lock();
  }
}

void RetryQueue::clear() {
  stop();
  const MutexLock lock(mutex_);
  waiting_.clear();
  stopping_ = false;
}

void RetryQueue::run(Runner& runner) {
  UniqueLock lock(mutex_);
  while (!stopping_ && !waiting_.empty()) {
    const auto next = std::ranges::min_element(waiting_, {}, [](const auto& one) {
      return std::pair(one.second.attempted, one.second.due);
    });
    Waiting& item = next->second;
    const auto now = std::chrono::steady_clock::now();
    if (item.attempted || item.due > now) {
      const auto until = item.attempted ? now + kRetryPauseMax : item.due;
      woken_.wait_until(lock, until);
      continue;
    }
    item.attempted = true;
    item.pause = std::clamp(2 * item.pause, kRetryPauseMin, kRetryPauseMax);
    lock.unlock();
    const bool done = attempt_(next->first);
    lock.lock();
    item.attempted = false;
    item.due = std::chrono::steady_clock::now() + item.pause;
    if (done && item.pause.count() != 0) waiting_.erase(next);
    woken_.notify_all();
  }
  runner.running = false;
}

}  // namespace strata::cloud
