// Committer: the single writer of a drive's index, which applies changes by group commit.
//
// It gathers what waits in its queue into one batch, writes it with one flush, and tells every
// change of the batch that it has ended. Changes are applied in the order of submit. After a write
// that failed every further change ends with that failure; nothing is tried again.
//
// It has a thread for that. But to wake it and the thread of every other drive costs more than a
// small commit does, so a group that needs nothing but one write is written from an event loop.
//
// With Durability::kRelaxed a batch is written without a flush, and its changes have ended; one of
// the next writes, or an empty one when nothing comes, flushes them within kRelaxedFlushEvery, and
// they are told that too. A marker (Change::marker) is flushed at once, with all before it.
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
// A group is one record, by which a segment outgrows its size. So it is less on a small disk, where
// the cleaner must find space for a segment too.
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
    // Small blobs of so many bytes have been removed.
    std::function<void(uint64_t)> freed;
    size_t group_bytes_max = kGroupBytesMax;
  };
  explicit Committer(Deps deps);
  // Starts its thread, and takes the role of the index's writer from the calling one: before
  // anything else is asked of it. kBusy when the system has no thread.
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

  // Only from a task on its thread. While it is on, every row deleted and every blob dropped leaves
  // an entry in kGone, so that a copy which is made at the same time does not bring it back. Both
  // ways the table is empty afterwards, with the next synced write.
  [[nodiscard]] Status remember_gone(bool on);
  // Only from a task on its thread: log entries up to this one may be missing. Flushed.
  [[nodiscard]] Status set_log_start(uint64_t sequence);
  // Returns when every change that has ended here is flushed. For threads that may block, not its
  // own. kBusy or kTimeout: it may not be.
  [[nodiscard]] Status flush_ended(Deadline deadline);
  // Whether so much is queued that whoever adds to it should wait for it.
  [[nodiscard]] bool lags() const;

  // Applies and runs what is queued, then ends the thread. No submit after it.
  void stop();
  // The same, but kBusy if the thread has not ended by the deadline.
  [[nodiscard]] Status stop_by(Deadline deadline);

  // Whether one write or flush has been in progress for longer than this.
  [[nodiscard]] bool stuck(Duration timeout) const;
  // Ends every change that waits for a write that does not come back, the ones in it too: with this
  // error, on the calling thread. The drive is out of service by then. While it stays stuck, call
  // it again for what has come since.
  void abandon(const Error& error);
  // Tells every change that waits here that it is overdue.
  void notify_overdue();
  // How much the changes weigh that wait here.
  [[nodiscard]] size_t waiting_weight() const;

  [[nodiscard]] uint64_t groups() const noexcept { return groups_; }
  // Of the last change that it has written; 0 before the first. Markers count: what a move copies
  // here has no sequence of its own, but a marker follows it.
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
  [[nodiscard]] bool take_turn() REQUIRES(mutex_);
  void finish_handed_group();
  // Has the index note how far it is flushed, if that is due. False: it was not.
  [[nodiscard]] bool note_flushed() REQUIRES(mutex_);
  void wait_for_work(UniqueLock& lock) REQUIRES(mutex_);
  // After a write.
  void note_flushed_soon() REQUIRES(mutex_);
  // Makes batch_ of group_ and freeing_.
  void fill_batch();
  [[nodiscard]] Status note_outcome(Status written, bool synced);
  void end_group(const Status& status, bool synced);
  // Relaxed: flushes what was written without a flush.
  void flush_unflushed();
  // Relaxed: tells what waits for a flush that it waits no more.
  void end_unflushed();
  // Whether what waits for a flush has waited enough.
  [[nodiscard]] bool flush_is_due() const REQUIRES(mutex_);

  Deps deps_;
  std::atomic<uint64_t> log_start_;
  std::atomic<uint64_t> groups_{0};
  std::atomic<uint64_t> last_sequence_{0};
  mutable Mutex mutex_;
  std::condition_variable available_;
  std::deque<std::shared_ptr<PendingChange>> changes_ GUARDED_BY(mutex_);
  Group in_write_ GUARDED_BY(mutex_);  // the group in progress, unless it was abandoned
  // Relaxed: what has ended and waits for a flush, since when, and how much.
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
  SteadyTime free_at_ GUARDED_BY(mutex_){};       // when the thread looks at those; 0: never
  SteadyTime note_at_ GUARDED_BY(mutex_){};       // when note_flushed is due; 0: never
  SteadyTime noting_since_ GUARDED_BY(mutex_){};  // 0: it is not in progress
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
