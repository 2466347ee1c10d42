#include "objstore/drive/committer.h"

#include <pthread.h>

#include <algorithm>
#include <future>

#include "common/base/check.h"
#include "common/base/thread.h"

namespace strata::drive {

namespace {
constexpr std::string_view kGoneEnd = "c";  // behind every key of kGone
// How long blobs that are to be freed wait for a commit to go with.
constexpr Duration kFreeWait = std::chrono::milliseconds(100);
// Dropped blobs whose records one write removes.
constexpr size_t kFreedAtOnce = 16'384;
}  // namespace

Committer::Committer(Wiring wiring)
    : wiring_(std::move(wiring)), log_start_(wiring_.log_start), batch_(wiring_.index.batch()) {}

Status Committer::start() {
  TRY_ASSIGN(thread_, start_thread("writing a drive", [this] { work(); }));
  return {};
}

Committer::~Committer() {
  stop();
}

void Committer::stop() {
  if (!thread_.joinable()) return;
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  available_.notify_all();
  thread_.join();
}

Status Committer::stop_by(Deadline deadline) {
  if (!thread_.joinable()) return {};
  {
    std::unique_lock lock(mutex_);
    stopping_ = true;
    available_.notify_all();
    if (!thread_ended_.wait_until(lock, deadline.when(), [this] { return ended_; })) {
      return Error(Code::kBusy, "a write to the drive has not returned");
    }
  }
  stop();
  return {};
}

Status Committer::remember_gone(bool on) {
  Batch batch = wiring_.index.batch();
  batch.remove_range(Table::kGone, {}, kGoneEnd);
  TRY(wiring_.index.write(batch, false));
  remembers_gone_ = on;
  return {};
}

Status Committer::set_log_start(uint64_t sequence) {
  Batch batch = wiring_.index.batch();
  batch.put(Table::kMeta, kLogStartName, encode_number(wiring_.seed, kLogStartName, sequence));
  TRY(wiring_.index.write(batch, true));
  log_start_ = sequence;
  return {};
}

Status Committer::flush_ended(Deadline deadline) {
  if (wiring_.durability == Durability::kStrict) return {};
  // Shared: after a wait that was given up the task may still run.
  const auto outcome = std::make_shared<std::promise<Status>>();
  std::future<Status> done = outcome->get_future();
  const bool queued = run([this, outcome](Index&) {
    flush_unflushed();
    outcome->set_value(wiring_.health());
  });
  if (!queued) return Error(Code::kBusy, "too much waits for the drive's writing thread");
  if (done.wait_until(deadline.when()) != std::future_status::ready) {
    return Error(Code::kTimeout, "a flush of the drive takes very long");
  }
  return done.get();
}

bool Committer::lags() const {
  const std::lock_guard lock(mutex_);
  return changes_.size() >= kQueuedChangesMax / 4 || queued_bytes_ >= kQueuedBytesMax / 4;
}

bool Committer::has_room(size_t weight) const {
  const std::lock_guard lock(mutex_);
  return changes_.size() < kQueuedChangesMax &&
         (changes_.empty() || uncounted_bytes_ + weight <= kQueuedBytesMax);
}

void Committer::submit(std::shared_ptr<PendingChange> change) {
  const std::lock_guard lock(mutex_);
  CHECK(!stopping_, "no change after the end");
  queued_bytes_ += change->change().weight();
  uncounted_bytes_ += change->change().uncounted_weight();
  changes_.push_back(std::move(change));
  if (writer_ == Writer::kNobody) find_writer();
}

void Committer::find_writer() {
  if (suits_loop()) {
    writer_ = Writer::kLoop;
    loop_->post([this] { work_on_loop(); });
  } else {
    available_.notify_one();
  }
}

void Committer::free_dropped(const std::vector<BlobName>& blobs) {
  const std::lock_guard lock(mutex_);
  to_free_.insert(to_free_.end(), blobs.begin(), blobs.end());
  if (free_at_ != SteadyTime() && to_free_.size() < kFreedPromptly) return;
  free_at_ = std::chrono::steady_clock::now() + kFreeWait;
  available_.notify_one();
}

bool Committer::run(std::function<void(Index&)> task) {
  {
    const std::lock_guard lock(mutex_);
    if (stopping_ || tasks_.size() >= kQueuedTasksMax) return false;
    tasks_.push_back(std::move(task));
  }
  available_.notify_one();
  return true;
}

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
    if (!group_.empty() && bytes + weight > kGroupBytesMax) break;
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
  std::unique_lock lock(mutex_);
  for (;;) {
    if (free_at_ != SteadyTime() && std::chrono::steady_clock::now() >= free_at_) {
      free_at_ = SteadyTime();
    }
    if (writer_ == Writer::kLoop || (writer_ == Writer::kNobody && !has_work())) {
      SteadyTime until = free_at_ == SteadyTime() ? SteadyTime::max() : free_at_;
      if (!unflushed_.empty()) until = std::min(until, unflushed_since_ + kRelaxedFlushEvery);
      if (until == SteadyTime::max()) {
        available_.wait(lock);
      } else {
        available_.wait_until(lock, until);
      }
    } else if (writer_ == Writer::kHandedToThread) {
      writer_ = Writer::kThread;
      lock.unlock();
      end_group(note_outcome(wiring_.index.finish_write(batch_), true), true);
      lock.lock();
    } else if (suits_loop()) {
      find_writer();
    } else if (!take_turn(lock)) {
      ended_ = true;
      thread_ended_.notify_all();
      return;
    }
    if (writer_ != Writer::kThread) continue;
    writer_ = Writer::kNobody;
    busy_since_ = SteadyTime();
  }
}

bool Committer::take_turn(std::unique_lock<std::mutex>& lock) {
  const bool flush = flush_is_due();
  if (stopping_ && changes_.empty() && tasks_.empty() && to_free_.empty() && !flush) return false;
  writer_ = Writer::kThread;
  take_group();
  std::function<void(Index&)> task;
  if (!tasks_.empty() && to_free_.size() < kFreedAtOnce) {
    task = std::move(tasks_.front());
    tasks_.pop_front();
  }
  lock.unlock();
  if (!group_.empty() || !freeing_.empty()) {
    const auto is_marker = [](const auto& pending) { return pending->change().marker; };
    const bool synced = flush || std::ranges::any_of(group_, is_marker) ||
                        (wiring_.durability == Durability::kStrict && !group_.empty());
    Status status = wiring_.health();
    if (status.ok()) {
      fill_batch();
      status = note_outcome(wiring_.index.write(batch_, synced), synced);
    }
    end_group(status, synced);
  } else if (flush) {
    flush_unflushed();
  }
  if (task) task(wiring_.index);
  task = nullptr;
  lock.lock();
  return true;
}

// Whoever takes the group out of in_write_ tells its changes that they have ended.
void Committer::end_group(const Status& status, bool synced) {
  Group group;
  {
    const std::lock_guard lock(mutex_);
    group = std::exchange(in_write_, Group());
  }
  batch_.clear();
  group_.clear();
  for (const auto& pending : group) pending->ended(wiring_.drive_tag, status);
  if (wiring_.durability == Durability::kStrict) return;
  {
    const std::lock_guard lock(mutex_);
    if (unflushed_.empty()) unflushed_since_ = std::chrono::steady_clock::now();
    for (const auto& pending : group) unflushed_bytes_ += pending->change().weight();
    unflushed_.insert(unflushed_.end(), group.begin(), group.end());
  }
  if (synced || !status.ok()) end_unflushed();
}

void Committer::flush_unflushed() {
  {
    const std::lock_guard lock(mutex_);
    if (unflushed_.empty()) return;
  }
  if (wiring_.health().ok()) {
    Batch nothing = wiring_.index.batch();
    const Status flushed = wiring_.index.write(nothing, true);
    ++groups_;
    if (!flushed.ok()) wiring_.failed(flushed.error());
  }
  end_unflushed();
}

void Committer::end_unflushed() {
  Group group;
  {
    const std::lock_guard lock(mutex_);
    group = std::exchange(unflushed_, Group());
    unflushed_bytes_ = 0;
  }
  for (const auto& pending : group) pending->flushed(wiring_.drive_tag);
}

bool Committer::stuck(Duration answer_max) const {
  const std::lock_guard lock(mutex_);
  return busy_since_ != SteadyTime() && std::chrono::steady_clock::now() - busy_since_ > answer_max;
}

void Committer::tell_overdue() {
  Group waiting;
  {
    const std::lock_guard lock(mutex_);
    waiting = in_write_;
    waiting.insert(waiting.end(), changes_.begin(), changes_.end());
  }
  for (const auto& pending : waiting) pending->overdue();
}

size_t Committer::waiting_weight() const {
  const std::lock_guard lock(mutex_);
  size_t bytes = queued_bytes_;
  for (const auto& pending : in_write_) bytes += pending->change().weight();
  return bytes;
}

void Committer::abandon(const Error& error) {
  Group group;
  {
    const std::lock_guard lock(mutex_);
    group = std::exchange(in_write_, Group());
    group.insert(group.end(), changes_.begin(), changes_.end());
    changes_.clear();
    queued_bytes_ = uncounted_bytes_ = 0;
  }
  for (const auto& pending : group) pending->ended(wiring_.drive_tag, error);
  if (wiring_.durability == Durability::kStrict) return;
  for (const auto& pending : group) pending->flushed(wiring_.drive_tag);
  end_unflushed();
}

}  // namespace strata::drive
