// The retry queue's on-demand threads and backoff.
#include "blockdev/cloud/disks/errands.h"

#include <algorithm>
#include <utility>

#include "common/base/log.h"
#include "common/base/thread.h"

namespace strata::cloud {
namespace {

constexpr std::chrono::milliseconds kErrandPauseMin{10};
constexpr std::chrono::milliseconds kErrandPauseMax{1000};

}  // namespace

void Errands::add(const std::string& errand) {
  const MutexLock lock(mutex_);
  if (stopping_) return;
  Waiting& added = waiting_[errand];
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

void Errands::stop() {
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

void Errands::clear() {
  stop();
  const MutexLock lock(mutex_);
  waiting_.clear();
  stopping_ = false;
}

void Errands::run(Runner& runner) {
  UniqueLock lock(mutex_);
  while (!stopping_ && !waiting_.empty()) {
    const auto next = std::ranges::min_element(waiting_, {}, [](const auto& one) {
      return std::pair(one.second.attempted, one.second.due);
    });
    Waiting& errand = next->second;
    const auto now = std::chrono::steady_clock::now();
    if (errand.attempted || errand.due > now) {
      const auto until = errand.attempted ? now + kErrandPauseMax : errand.due;
      woken_.wait_until(lock, until);
      continue;
    }
    errand.attempted = true;
    errand.pause = std::clamp(2 * errand.pause, kErrandPauseMin, kErrandPauseMax);
    lock.unlock();
    const bool done = attempt_(next->first);
    lock.lock();
    errand.attempted = false;
    errand.due = std::chrono::steady_clock::now() + errand.pause;
    if (done && errand.pause.count() != 0) waiting_.erase(next);
    woken_.notify_all();
  }
  runner.running = false;
}

}  // namespace strata::cloud
