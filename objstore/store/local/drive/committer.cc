// Committer: its queue, the choice between thread and event loop, and the completion of groups.
#include "objstore/store/local/drive/committer.h"

#include <algorithm>
#include <future>

#include "common/base/check.h"
#include "common/base/thread.h"

namespace strata::drive {

namespace {
constexpr std::string_view kGoneEnd = "c";  // behind every key of kGone
// How long blobs to be freed wait to be batched with a commit.
constexpr Duration kFreeWait = std::chrono::milliseconds(100);
}  // namespace

Committer::Committer(Deps deps)
    : deps_(std::move(deps)), log_start_(deps_.log_start), batch_(deps_.index.batch()) {}

Status Committer::start() {
  TRY_ASSIGN(thread_, start_thread("writing a drive", [this] { work(); }));
  deps_.index.release_writer();  // nobody can have given the thread work yet
  return {};
}

bool Committer::is_own_thread() const noexcept {
  return thread_id_.load() == std::this_thread::get_id();
}

Committer::~Committer() {
  stop();
}

void Committer::stop() {
  if (!thread_.joinable()) return;
  {
    const MutexLock lock(mutex_);
    stopping_ = true;
  }
  available_.notify_all();
  thread_.join();
}

Status Committer::stop_by(Deadline deadline) {
  if (!thread_.joinable()) return {};
  {
    UniqueLock lock(mutex_);
    stopping_ = true;
    available_.notify_all();
    if (!thread_ended_.wait_until(lock, deadline.when(),
                                  [this]() REQUIRES(mutex_) { return ended_; })) {
      return Error(Code::kBusy, "a write to the drive has not returned");
    }
  }
  stop();
  return {};
}

Status Committer::remember_gone(bool on) {
  Batch batch = deps_.index.batch();
  batch.remove_range(Table::kGone, {}, kGoneEnd);
  TRY(deps_.index.write(batch, false));
  remembers_gone_ = on;
  return {};
}

Status Committer::set_log_start(uint64_t sequence) {
  Batch batch = deps_.index.batch();
  batch.put(Table::kMeta, kLogStartName, encode_number(deps_.seed, kLogStartName, sequence));
  TRY(deps_.index.write(batch, true));
  log_start_ = sequence;
  return {};
}

Status Committer::flush_ended(Deadline deadline) {
  if (deps_.durability == Durability::kStrict) return {};
  // Shared, because the task may still run after the wait times out.
  const auto outcome = std::make_shared<std::promise<Status>>();
  std::future<Status> done = outcome->get_future();
  const bool queued = run([this, outcome](Index&) {
    flush_unflushed();
    outcome->set_value(deps_.health());
  });
  if (!queued) return Error(Code::kBusy, "too much waits for the drive's writing thread");
  if (done.wait_until(deadline.when()) != std::future_status::ready) {
    return Error(Code::kTimeout, "a flush of the drive takes very long");
  }
  return done.get();
}

bool Committer::lags() const {
  const MutexLock lock(mutex_);
  return changes_.size() >= kQueuedChangesMax / 4 || queued_bytes_ >= kQueuedBytesMax / 4;
}

bool Committer::has_capacity(size_t weight) const {
  const MutexLock lock(mutex_);
  return changes_.size() < kQueuedChangesMax &&
         (changes_.empty() || uncounted_bytes_ + weight <= kQueuedBytesMax);
}

void Committer::submit(std::shared_ptr<PendingChange> change) {
  const MutexLock lock(mutex_);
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
  const MutexLock lock(mutex_);
  to_free_.insert(to_free_.end(), blobs.begin(), blobs.end());
  if (free_at_ != SteadyTime() && to_free_.size() < kFreedPromptly) return;
  free_at_ = std::chrono::steady_clock::now() + kFreeWait;
  available_.notify_one();
}

bool Committer::run(std::function<void(Index&)> task) {
  {
    const MutexLock lock(mutex_);
    if (stopping_ || tasks_.size() >= kQueuedTasksMax) return false;
    tasks_.push_back(std::move(task));
  }
  available_.notify_one();
  return true;
}

// The caller that takes the group out of in_write_ is the one that completes its changes.
void Committer::end_group(const Status& status, bool synced) {
  Group group;
  {
    const MutexLock lock(mutex_);
    group = std::exchange(in_write_, Group());
  }
  batch_.clear();
  group_.clear();
  for (const auto& pending : group) pending->ended(deps_.drive_tag, status);
  if (deps_.durability == Durability::kStrict) return;
  {
    const MutexLock lock(mutex_);
    if (unflushed_.empty()) unflushed_since_ = std::chrono::steady_clock::now();
    for (const auto& pending : group) unflushed_bytes_ += pending->change().weight();
    unflushed_.insert(unflushed_.end(), group.begin(), group.end());
  }
  if (synced || !status.ok()) end_unflushed();
}

void Committer::flush_unflushed() {
  {
    const MutexLock lock(mutex_);
    if (unflushed_.empty()) return;
  }
  if (deps_.health().ok()) {
    Batch nothing = deps_.index.batch();
    const Status flushed = deps_.index.write(nothing, true);
    ++groups_;
    if (!flushed.ok()) deps_.failed(flushed.error());
  }
  end_unflushed();
}

void Committer::end_unflushed() {
  Group group;
  {
    const MutexLock lock(mutex_);
    group = std::exchange(unflushed_, Group());
    unflushed_bytes_ = 0;
  }
  for (const auto& pending : group) pending->flushed(deps_.drive_tag);
}

bool Committer::stuck(Duration timeout) const {
  const MutexLock lock(mutex_);
  const auto is_overdue = [&](SteadyTime since) {
    return since != SteadyTime() && std::chrono::steady_clock::now() - since > timeout;
  };
  return is_overdue(busy_since_) || is_overdue(head_update_since_);
}

void Committer::notify_overdue() {
  Group waiting;
  {
    const MutexLock lock(mutex_);
    waiting = in_write_;
    waiting.insert(waiting.end(), changes_.begin(), changes_.end());
  }
  for (const auto& pending : waiting) pending->overdue();
}

size_t Committer::waiting_weight() const {
  const MutexLock lock(mutex_);
  size_t bytes = queued_bytes_;
  for (const auto& pending : in_write_) bytes += pending->change().weight();
  return bytes;
}

void Committer::abandon(const Error& error) {
  Group group;
  {
    const MutexLock lock(mutex_);
    group = std::exchange(in_write_, Group());
    group.insert(group.end(), changes_.begin(), changes_.end());
    changes_.clear();
    queued_bytes_ = uncounted_bytes_ = 0;
  }
  for (const auto& pending : group) pending->ended(deps_.drive_tag, error);
  if (deps_.durability == Durability::kStrict) return;
  for (const auto& pending : group) pending->flushed(deps_.drive_tag);
  end_unflushed();
}

}  // namespace strata::drive
