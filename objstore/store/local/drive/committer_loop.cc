// Committer: writes small groups from an event loop, to avoid waking its thread.
#include <algorithm>

#include "common/runtime/async/file_io.h"
#include "objstore/store/local/drive/committer.h"

namespace strata::drive {

namespace {
// All drives share the loop. More than this at once is work for a thread of the drive's own.
constexpr size_t kLoopChangesMax = 64;
constexpr size_t kLoopBytesMax = 512 * kKiB;
// An upper bound on the batch bytes per freed blob.
constexpr size_t kFreeingBytes = 64;
}  // namespace

void Committer::use_loop(async::EventLoop& loop, async::BlockingPool& pool) {
  const MutexLock lock(mutex_);
  loop_ = &loop;
  pool_ = &pool;
}

bool Committer::suits_loop() const {
  if (loop_ == nullptr || deps_.durability != Durability::kStrict || stopping_) return false;
  if (changes_.empty() || !tasks_.empty() || to_free_.size() >= kFreedPromptly) return false;
  // The log entry names everything a second time.
  const size_t bytes = queued_bytes_ + queued_bytes_ / 4 + to_free_.size() * kFreeingBytes;
  return changes_.size() <= kLoopChangesMax && bytes <= kLoopBytesMax &&
         deps_.index.can_stage(bytes);
}

// The committer cannot stop while writer_ is kLoop. Once that changes, `this` may be destroyed.
async::detail::Detached Committer::work_on_loop() {
  deps_.index.take_writer();
  for (bool wrote = false;; wrote = true) {
    async::BlockingPool* pool = nullptr;
    {
      const MutexLock lock(mutex_);
      if (wrote) schedule_head_update();
      if (!suits_loop()) {
        deps_.index.release_writer();
        writer_ = Writer::kNobody;
        busy_since_ = SteadyTime();
        if (has_work()) available_.notify_one();
        co_return;
      }
      take_group();
      pool = pool_;
    }
    Result<bool> done = false;
    const Status health = deps_.health();
    if (health.ok()) {
      fill_batch();
      if (const std::optional<Index::Staged> staged = deps_.index.stage(batch_)) {
        const Status outcome = co_await async::write_file_at(*pool, *staged->file, staged->offset,
                                                             staged->bytes, async::Stable::kYes);
        done = deps_.index.staged_was_written(batch_, outcome);
      }
    }
    if (health.ok() && done.ok() && !*done) {
      const MutexLock lock(mutex_);
      deps_.index.release_writer();
      writer_ = Writer::kHandedToThread;
      available_.notify_one();
      co_return;
    }
    end_group(health.ok() ? note_outcome(done.ok() ? Status() : done.error(), true) : health, true);
  }
}

}  // namespace strata::drive
