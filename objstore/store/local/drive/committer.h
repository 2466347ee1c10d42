// Committer: the single writer of a drive's index, which applies changes by group commit.
//
// It collects the queued changes into one batch, writes it with one flush, and calls ended() on
// each. Changes are applied in submission order. After a failed write, every later change fails
// with the same error; nothing is retried.
//
// It has its own thread. But waking one thread per drive costs more than a small commit, so a group
// that needs only one write is written from an event loop.
//
// With Durability::kRelaxed, changes complete once their batch is written. A later write, empty if
// necessary, flushes them within kRelaxedFlushEvery and calls flushed(). A marker (Change::marker)
// is flushed at once, along with everything before it.
//
// Thread rule: submit and run from any thread. Callers that need an order among changes submit
// under a lock of their own. The destructor stops it.
#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <functional>
#include <memory>
#include <thread>

#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "common/runtime/async/blocking_pool.h"
#include "common/runtime/async/event_loop.h"
#include "objstore/store/local/drive/change.h"
#include "objstore/store/local/drive/durability.h"
#include "objstore/store/local/drive/index.h"
#include "objstore/store/local/drive/record_format.h"

namespace strata::drive {

inline constexpr size_t kQueuedChangesMax = 8192;
inline constexpr size_t kQueuedBytesMax = 64 * kMiB;
inline constexpr size_t kQueuedTasksMax = 1024;
inline constexpr size_t kChangeBytesMax = kGiB;
inline constexpr size_t kGroupChangesMax = 1024;
// A group is one record, so a segment can exceed its size by this much. The limit is lower on a
// small disk, where the cleaner must also find space for a segment.
inline constexpr size_t kGroupBytesMax = 8 * kMiB;
// With this many blobs to free, the committer does not wait for a commit to batch them with.
inline constexpr size_t kFreedPromptly = 1024;
// Log entries are removed in strides, so that the index is not littered with range deletions.
inline constexpr uint64_t kTrimStride = 16'384;
inline constexpr std::string_view kLogStartName = "log_start";
// Keys of kGone: a letter for what it is, then the row's key or the blob's id.
[[nodiscard]] std::string gone_row(std::string_view key);
[[nodiscard]] std::string gone_blob(const Id128& id);

class Committer {
 public:
  struct Deps {
    Index& index;
    RecordSeed seed;
    size_t drive_tag;
    uint64_t log_start;  // as stored
    Durability durability = Durability::kStrict;
    // The reason why the drive is out of service, or success.
    std::function<Status()> health;
    // A write failed: the drive goes out of service.
    std::function<void(const Error&)> failed;
    // Called with the total size of the small blobs just removed.
    std::function<void(uint64_t)> freed;
    size_t group_bytes_max = kGroupBytesMax;
  };
  explicit Committer(Deps deps);
  // Starts the thread, which takes over from the caller as the index's writer. Call it before any
  // other method. kBusy if no thread can be created.
  [[nodiscard]] Status start();
  // The loop runs until the committer has stopped. The pool is for files that have no descriptor.
  void use_loop(async::EventLoop& loop, async::BlockingPool& pool);
  ~Committer();
  Committer(const Committer&) = delete;
  Committer& operator=(const Committer&) = delete;

  // Whether a change of this uncounted weight fits into the queue now.
  [[nodiscard]] bool has_capacity(size_t weight) const;
  void submit(std::shared_ptr<PendingChange> change);
  // Removes the records of dropped blobs, and the bytes of small ones: with the next group, before
  // the next task, or in a moment. If that is lost, the next start does it again.
  void free_dropped(const std::vector<BlobName>& blobs);
  // Runs the function on the committer's thread, between two groups: there it is the only writer.
  // False, and not run, when too many are waiting or after stop.
  [[nodiscard]] bool run(std::function<void(Index&)> task);

  [[nodiscard]] bool is_own_thread() const noexcept;

  // Call only from a run() task. While on, each deleted row and dropped blob leaves a tombstone in
  // kGone, so that a concurrent backfill cannot resurrect it. Turning it on or off clears the table
  // with the next synced write.
  [[nodiscard]] Status remember_gone(bool on);
  // Call only from a run() task. Durably records that log entries up to `sequence` may be missing.
  [[nodiscard]] Status set_log_start(uint64_t sequence);
  // Blocks until all completed changes are flushed; after kBusy or kTimeout they may not be. Do not
  // call it on the committer's thread.
  [[nodiscard]] Status flush_ended(Deadline deadline);
  // Whether the queue is so long that submitters should wait for this drive (backpressure).
  [[nodiscard]] bool lags() const;

  // Applies and runs what is queued, then ends the thread. No submit after it.
  void stop();
  // The same, but kBusy if the thread has not ended by the deadline.
  [[nodiscard]] Status stop_by(Deadline deadline);

  // Whether one write or flush has been in progress for longer than this.
  [[nodiscard]] bool stuck(Duration timeout) const;
  // Fails, on the calling thread, the changes in a hung write and those queued after it. The drive
  // must be out of service. While it stays stuck, call this again to fail newer changes.
  void abandon(const Error& error);
  // Calls overdue() on every waiting change.
  void notify_overdue();
  // The total Change::weight of the waiting changes.
  [[nodiscard]] size_t waiting_weight() const;

  [[nodiscard]] uint64_t groups() const noexcept { return groups_; }
  // The sequence of the last change written; 0 before the first. Markers count: data that a move
  // copies here has no sequence of its own, but a marker follows it.
  [[nodiscard]] uint64_t last_sequence() const noexcept { return last_sequence_; }
  [[nodiscard]] uint64_t log_start() const noexcept { return log_start_; }

 private:
  using Group = std::vector<std::shared_ptr<PendingChange>>;
  void work();
  async::detail::Detached work_on_loop();
  [[nodiscard]] bool has_work() const REQUIRES(mutex_);
  // These three require that no write is in progress.
  void find_writer() REQUIRES(mutex_);
  [[nodiscard]] bool suits_loop() const REQUIRES(mutex_);
  void take_group() REQUIRES(mutex_);
  // The thread writes a group and runs a task. False: it has stopped, and nothing is left.
  [[nodiscard]] bool run_once() REQUIRES(mutex_);
  void finish_handed_group();
  // Saves the flushed position in the file `head`, if that is due. Returns whether it was.
  [[nodiscard]] bool update_head() REQUIRES(mutex_);
  void wait_for_work(UniqueLock& lock) REQUIRES(mutex_);
  // Schedules that update after a write.
  void schedule_head_update() REQUIRES(mutex_);
  // Builds batch_ from group_ and freeing_.
  void fill_batch();
  [[nodiscard]] Status note_outcome(Status written, bool synced);
  void end_group(const Status& status, bool synced);
  // Relaxed: flushes what was written without a flush.
  void flush_unflushed();
  // Relaxed: calls flushed() on the changes in unflushed_.
  void end_unflushed();
  // Whether the unflushed changes must be flushed now.
  [[nodiscard]] bool flush_is_due() const REQUIRES(mutex_);

  Deps deps_;
  std::atomic<uint64_t> log_start_;
  std::atomic<uint64_t> groups_{0};
  std::atomic<uint64_t> last_sequence_{0};
  mutable Mutex mutex_;
  std::condition_variable available_;
  std::deque<std::shared_ptr<PendingChange>> changes_ GUARDED_BY(mutex_);
  Group in_write_ GUARDED_BY(mutex_);  // the group in progress, unless it was abandoned
  // Relaxed: the completed changes that await a flush, their age and their size.
  Group unflushed_ GUARDED_BY(mutex_);
  SteadyTime unflushed_since_ GUARDED_BY(mutex_){};
  size_t unflushed_bytes_ GUARDED_BY(mutex_) = 0;
  SteadyTime busy_since_ GUARDED_BY(mutex_){};  // of the write or task in flight; 0: none
  std::deque<std::function<void(Index&)>> tasks_ GUARDED_BY(mutex_);
  size_t queued_bytes_ GUARDED_BY(mutex_) = 0;
  bool stopping_ GUARDED_BY(mutex_) = false;
  bool ended_ GUARDED_BY(mutex_) = false;
  std::condition_variable thread_ended_;
  size_t uncounted_bytes_ GUARDED_BY(mutex_) = 0;  // of queued_bytes_
  std::deque<BlobName> to_free_ GUARDED_BY(mutex_);
  SteadyTime free_at_ GUARDED_BY(mutex_){};            // when to_free_ is due; 0: never
  SteadyTime head_due_at_ GUARDED_BY(mutex_){};        // when update_head is due; 0: never
  SteadyTime head_update_since_ GUARDED_BY(mutex_){};  // 0: it is not in progress
  // kHandedToThread: the loop has begun a group, and the thread is to finish it.
  enum class Writer : uint8_t { kNobody, kThread, kLoop, kHandedToThread };
  Writer writer_ GUARDED_BY(mutex_) = Writer::kNobody;
  async::EventLoop* loop_ GUARDED_BY(mutex_) = nullptr;     // or null
  async::BlockingPool* pool_ GUARDED_BY(mutex_) = nullptr;  // set with it
  // Touched by the writer only: the thread or the loop, as writer_ says.
  bool remembers_gone_ = false;
  Group group_;  // batch_ refers to its bytes
  std::vector<BlobName> freeing_;
  uint64_t trim_to_ = 0;  // 0: the batch does not trim the log
  Batch batch_;           // its memory is used again
  std::thread thread_;
  std::atomic<std::thread::id> thread_id_{};
};

}  // namespace strata::drive
