// Committer: the main loop of its thread, which writes groups, runs tasks and flushes.
#include <pthread.h>

#include <algorithm>

#include "common/base/mutex.h"
#include "objstore/store/local/drive/committer.h"

namespace strata::drive {

namespace {
// How long the file `head` may lag behind a flush. Updating it after every flush would need the
// thread every time.
constexpr Duration kHeadUpdateDelay = std::chrono::milliseconds(10);
// Dropped blobs whose records one write removes.
constexpr size_t kFreedAtOnce = 16'384;
}  // namespace

bool Committer::flush_is_due() const {
  if (unflushed_.empty()) return false;
  return stopping_ || unflushed_bytes_ >= kRelaxedBytesMax ||
         unflushed_.size() >= kRelaxedChangesMax ||
         std::chrono::steady_clock::now() >= unflushed_since_ + kRelaxedFlushEvery;
}

bool Committer::has_work() const {
  if (stopping_ || !changes_.empty() || !tasks_.empty() || flush_is_due()) return true;
  return to_free_.size() >= kFreedPromptly || (!to_free_.empty() && free_at_ == SteadyTime());
}

void Committer::take_group() {
  size_t bytes = 0;
  while (!changes_.empty() && group_.size() < kGroupChangesMax) {
    const Change& change = changes_.front()->change();
    const size_t weight = change.weight();
    if (!group_.empty() && bytes + weight > deps_.group_bytes_max) break;
    bytes += weight;
    uncounted_bytes_ -= change.uncounted_weight();
    group_.push_back(std::move(changes_.front()));
    changes_.pop_front();
  }
  queued_bytes_ -= bytes;
  const auto freed = static_cast<ptrdiff_t>(std::min(to_free_.size(), kFreedAtOnce));
  freeing_.assign(to_free_.begin(), to_free_.begin() + freed);
  to_free_.erase(to_free_.begin(), to_free_.begin() + freed);
  in_write_ = group_;
  busy_since_ = std::chrono::steady_clock::now();
}

void Committer::work() {
  pthread_setname_np(pthread_self(), "committer");
  thread_id_ = std::this_thread::get_id();
  UniqueLock lock(mutex_);
  for (;;) {
    if (update_head()) continue;
    if (free_at_ != SteadyTime() && std::chrono::steady_clock::now() >= free_at_) {
      free_at_ = SteadyTime();
    }
    if (writer_ == Writer::kLoop || (writer_ == Writer::kNobody && !has_work())) {
      wait_for_work(lock);
    } else if (writer_ == Writer::kHandedToThread) {
      writer_ = Writer::kThread;
      lock.unlock();
      finish_handed_group();
      lock.lock();
    } else if (suits_loop()) {
      find_writer();
    } else if (!run_once()) {
      thread_id_ = std::thread::id();  // a later thread may get the same
      ended_ = true;
      thread_ended_.notify_all();
      return;
    }
    if (writer_ != Writer::kThread) continue;
    writer_ = Writer::kNobody;
    busy_since_ = SteadyTime();
    schedule_head_update();
  }
}

void Committer::wait_for_work(UniqueLock& lock) {
  SteadyTime until = SteadyTime::max();
  for (const SteadyTime due : {free_at_, head_due_at_}) {
    if (due != SteadyTime()) until = std::min(until, due);
  }
  if (!unflushed_.empty()) until = std::min(until, unflushed_since_ + kRelaxedFlushEvery);
  if (until == SteadyTime::max()) {
    available_.wait(lock);
  } else {
    available_.wait_until(lock, until);
  }
}

void Committer::schedule_head_update() {
  if (head_due_at_ != SteadyTime()) return;
  head_due_at_ = std::chrono::steady_clock::now() + kHeadUpdateDelay;
  available_.notify_one();
}

bool Committer::update_head() {
  if (head_due_at_ == SteadyTime() || std::chrono::steady_clock::now() < head_due_at_) return false;
  head_due_at_ = SteadyTime();
  head_update_since_ = std::chrono::steady_clock::now();
  {
    const MutexUnlock unlock(mutex_);
    const Status noted = deps_.health().ok() ? deps_.index.update_head() : Status();
    if (!noted.ok()) deps_.failed(noted.error());
  }
  head_update_since_ = SteadyTime();
  return true;
}

void Committer::finish_handed_group() {
  deps_.index.take_writer();
  end_group(note_outcome(deps_.index.write(batch_, true), true), true);
  deps_.index.release_writer();
}

bool Committer::run_once() {
  const bool flush = flush_is_due();
  if (stopping_ && changes_.empty() && tasks_.empty() && to_free_.empty() && !flush) return false;
  writer_ = Writer::kThread;
  take_group();
  std::function<void(Index&)> task;
  if (!tasks_.empty() && to_free_.size() < kFreedAtOnce) {
    task = std::move(tasks_.front());
    tasks_.pop_front();
  }
  const MutexUnlock unlock(mutex_);
  deps_.index.take_writer();
  if (!group_.empty() || !freeing_.empty()) {
    const auto is_marker = [](const auto& pending) { return pending->change().marker; };
    const bool synced = flush || std::ranges::any_of(group_, is_marker) ||
                        (deps_.durability == Durability::kStrict && !group_.empty());
    Status status = deps_.health();
    if (status.ok()) {
      fill_batch();
      status = note_outcome(deps_.index.write(batch_, synced), synced);
    }
    end_group(status, synced);
  } else if (flush) {
    flush_unflushed();
  }
  if (task) task(deps_.index);
  task = nullptr;
  deps_.index.release_writer();
  return true;
}

}  // namespace strata::drive
