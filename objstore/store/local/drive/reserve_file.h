// ReserveFile: a preallocated file whose space is released to the drive's index when the disk is
// full.
//
// Free space can be taken by anybody: another program, a volume. An index that finds no space in
// the middle of a write has failed, and its drive with it. So a drive keeps some space allocated. A
// write of the index that finds the disk full gets a piece of it and is done again. When all of it
// is used, the write waits until there is space: it never fails for lack of space, except while the
// store starts or the drive is closed: nobody can delete anything then.
//
// What was used is allocated again, in the background, as soon as there is space; it goes before
// new data (io::SpaceShare::set_shortfall). Until then the index is asked to make space itself:
// what it writes out of memory lets old logs go, and merging clears away what was deleted.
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
// On a drive of kFullSizeBytes (index_options.h) or more. It holds what the index gathers in memory
// and must be able to write out: then its old logs can go.
inline constexpr size_t kReserveFileBytes = 48 * kMiB;
// On the smallest: an index's log and what it writes out do not get smaller without end.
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
  // Creates the file, which may block, and allocates what is lacking in the background. Not before
  // the store has started: that takes space, too.
  void hold();
  // The drive is being closed: writes wait no more, those that do fail, and nothing is allocated
  // again. What is left of the space can still be used.
  void end();

  // Some space was freed: takes what is lacking before others do. May block.
  void refill();

  // Calls write() until it ends with something other than kNoSpace, or there is no space to be had.
  // It is called again after a failure, so it must do the same thing again. bytes: about what it
  // allocates.
  template <typename Write>
  [[nodiscard]] Status with_space(Use use, uint64_t bytes, Write write) {
    Status done = write();
    while (!done.ok() && done.error().code == Code::kNoSpace && make_space(use, bytes)) {
      done = write();
    }
    return done;
  }

  // What is left of it.
  [[nodiscard]] uint64_t bytes_left() const noexcept { return left_.load(); }
  [[nodiscard]] bool is_whole() const noexcept { return left_.load() >= deps_.bytes; }
  // The most that it has had since the drive was opened. On a disk that was full by then, that is
  // all there is to divide.
  [[nodiscard]] uint64_t bytes_at_most() const noexcept { return most_.load(); }
  // Whether so many bytes may be allocated ahead of any need; if so, they count as written.
  [[nodiscard]] bool may_allocate_ahead(uint64_t bytes) const;
  // Whether a write waits for space.
  [[nodiscard]] bool is_waited_for() const noexcept;
  // Whether space was so short at the opening that nothing should be written that can be done
  // without.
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
  // Gives up a piece, or waits a moment. False: there is no use in another try.
  [[nodiscard]] bool make_space(Use use, uint64_t bytes);
  [[nodiscard]] uint64_t kept_from(Use use) const noexcept;
  [[nodiscard]] bool give_up(uint64_t bytes) REQUIRES(mutex_);
  [[nodiscard]] Result<std::unique_ptr<io::File>> open_or_create() const;
  // Fails if the folder has no identity file.
  [[nodiscard]] Status check_folder() const;
  // Whether it got some.
  bool allocate_some() REQUIRES(mutex_);
  [[nodiscard]] bool should_ask() const noexcept REQUIRES(mutex_);
  [[nodiscard]] Status allocate(io::File& file, uint64_t bytes) REQUIRES(mutex_);
  void set_left(uint64_t bytes) REQUIRES(mutex_);
  void start_thread() REQUIRES(mutex_);
  void work();

  const Deps deps_;
  std::atomic<uint64_t> left_{0};      // changed with mutex_ held
  std::atomic<int64_t> waited_at_{0};  // when a write last found no space: ticks of the clock
  std::atomic<uint64_t> reclaims_{0};
  std::atomic<bool> scarce_{false};
  Mutex mutex_;
  std::condition_variable changed_;
  bool waits_ GUARDED_BY(mutex_) = false;
  bool told_ GUARDED_BY(mutex_) = false;      // that a write waits
  uint64_t logged_ GUARDED_BY(mutex_) = 0;    // given up for the log since `lacking` was called
  SteadyTime asked_at_ GUARDED_BY(mutex_){};  // when it was
  bool holds_ GUARDED_BY(mutex_) = false;     // what is lacking is allocated
  bool stopping_ GUARDED_BY(mutex_) = false;
  bool working_ GUARDED_BY(mutex_) = false;  // thread_ has work, and goes on until there is none
  std::thread thread_ GUARDED_BY(mutex_);
  std::atomic<uint64_t> most_{0};  // changed with mutex_ held
};

}  // namespace strata::drive
