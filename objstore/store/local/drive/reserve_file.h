// ReserveFile: a preallocated file whose space is released to the drive's index when the disk is
// full.
//
// Another program or a volume can use up the free space, and running out in the middle of a write
// would fail the index and its drive. So each drive keeps some space allocated. An index write that
// finds the disk full gets a piece of it and is retried. Once the reserve is used up, the write
// waits for space. Lack of space fails it only while the store starts or the drive closes, when
// nothing can be deleted.
//
// The file regrows in the background as soon as there is space, with priority over new data
// (io::SpaceShare::set_shortfall). Until then the index is asked to free space: flushing memtables
// releases old logs, and merging removes deleted data.
//
// Thread rule: any thread.
#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <thread>

#include "common/base/mutex.h"
#include "common/base/result.h"
#include "common/runtime/io/file_system.h"
#include "common/runtime/io/space_ledger.h"

namespace strata::drive {

inline constexpr std::string_view kReserveFileName = "reserve";
// The size on a drive of kFullSizeBytes (index_options.h) or more: enough to flush the memtables,
// after which old logs can be removed.
inline constexpr size_t kReserveFileBytes = 48 * kMiB;
// The size on the smallest drives: an index's log and table files cannot shrink indefinitely.
inline constexpr size_t kReserveFileBytesMin = 2 * kMiB;

class ReserveFile {
 public:
  // The kind of write, which sets its share of bytes_at_most(). The log may use all of it, and
  // memtable flushes all but an eighth. The drive's small files may use all of it, but fail instead
  // of waiting. Merges also fail instead of waiting, and get none, except up to half under
  // MergeToReclaim.
  enum class Use : uint8_t { kLog, kTable, kFile, kMerge };

  struct Deps {
    io::FileSystem& files;
    std::string path;       // of the file
    uint64_t bytes = 0;     // how large it is to be
    io::SpaceShare& share;  // of the drive
    // Called when the log has used some of the space, and now and then while a write waits for
    // space; may block.
    std::function<void()> lacking;
  };
  // Uses what an earlier run left of the file.
  explicit ReserveFile(Deps deps);
  ~ReserveFile();
  ReserveFile(const ReserveFile&) = delete;
  ReserveFile& operator=(const ReserveFile&) = delete;

  // The drive serves: from now on writes wait when there is no space.
  void begin();
  // Creates the file, which may block, and grows it in the background. Call it only after the store
  // has started, because startup needs space too.
  void hold();
  // Call when the drive closes: writes fail instead of waiting, and the file no longer regrows. Its
  // remaining space can still be used.
  void end();

  // Call after freeing space: regrows the file before other writers take the space. May block.
  void refill();

  // Retries write() while it returns kNoSpace and more space can be had, so it must be idempotent.
  // bytes: roughly how much it allocates.
  template <typename Write>
  [[nodiscard]] Status with_space(Use use, uint64_t bytes, Write write) {
    Status done = write();
    while (!done.ok() && done.error().code == Code::kNoSpace && make_space(use, bytes)) {
      done = write();
    }
    return done;
  }

  // The space still reserved.
  [[nodiscard]] uint64_t bytes_left() const noexcept { return left_.load(); }
  [[nodiscard]] bool is_whole() const noexcept { return left_.load() >= deps_.bytes; }
  // The file's peak size since the drive was opened. If the disk was already full then, only this
  // much can be shared out.
  [[nodiscard]] uint64_t bytes_at_most() const noexcept { return most_.load(); }
  // Whether `bytes` may be preallocated; if so, they count as written.
  [[nodiscard]] bool may_allocate_ahead(uint64_t bytes) const;
  // Whether a write waits for space.
  [[nodiscard]] bool is_waited_for() const noexcept;
  // Whether space was so short at startup that optional writes should be skipped.
  [[nodiscard]] bool is_scarce() const noexcept { return scarce_.load(); }
  void set_scarce() noexcept { scarce_.store(true); }

  // While one lives, merging may use some of the space.
  class MergeToReclaim {
   public:
    explicit MergeToReclaim(ReserveFile* file) : file_(file) {
      if (file_ != nullptr) ++file_->reclaims_;
    }
    ~MergeToReclaim() {
      if (file_ != nullptr) --file_->reclaims_;
    }
    MergeToReclaim(const MergeToReclaim&) = delete;
    MergeToReclaim& operator=(const MergeToReclaim&) = delete;

   private:
    ReserveFile* file_;
  };

 private:
  // Releases a piece of the file, or waits briefly. False if a retry is pointless.
  [[nodiscard]] bool make_space(Use use, uint64_t bytes);
  [[nodiscard]] uint64_t kept_from(Use use) const noexcept;
  [[nodiscard]] bool give_up(uint64_t bytes) REQUIRES(mutex_);
  [[nodiscard]] Result<std::unique_ptr<io::File>> open_or_create() const;
  // Fails if the folder has no identity file.
  [[nodiscard]] Status check_folder() const;
  // Returns whether the file grew.
  bool allocate_some() REQUIRES(mutex_);
  [[nodiscard]] bool should_reclaim() const noexcept REQUIRES(mutex_);
  [[nodiscard]] Status allocate(io::File& file, uint64_t bytes) REQUIRES(mutex_);
  void set_left(uint64_t bytes) REQUIRES(mutex_);
  void start_thread() REQUIRES(mutex_);
  void work();

  const Deps deps_;
  std::atomic<uint64_t> left_{0};      // changed with mutex_ held
  std::atomic<int64_t> waited_at_{0};  // when a write last found no space: ticks of the clock
  std::atomic<int> waiting_{0};        // writes that wait now, however long the process has paused
  std::atomic<uint64_t> reclaims_{0};
  std::atomic<bool> scarce_{false};
  Mutex mutex_;
  std::condition_variable changed_;
  bool waits_ GUARDED_BY(mutex_) = false;
  bool wait_logged_ GUARDED_BY(mutex_) = false;   // a waiting write was logged
  uint64_t logged_ GUARDED_BY(mutex_) = 0;        // given up for the log since `lacking` was called
  SteadyTime reclaimed_at_ GUARDED_BY(mutex_){};  // the last call of `lacking`
  bool holds_ GUARDED_BY(mutex_) = false;         // hold() has enabled regrowth
  bool stopping_ GUARDED_BY(mutex_) = false;
  bool working_ GUARDED_BY(mutex_) = false;  // thread_ has work, and goes on until there is none
  std::thread thread_ GUARDED_BY(mutex_);
  std::atomic<uint64_t> most_{0};  // changed with mutex_ held
};

}  // namespace strata::drive
