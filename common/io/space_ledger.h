// SpaceLedger: the free space of each filesystem, counted once for everybody in this process who
// writes to it.
//
// By default all drives and volumes of a server lie on one filesystem. If each of them looked at
// the free space alone, each would give away all of it. So they share one account:
//
//   available = what may be written now
//             + the reserve, kept for deletes, metadata and the merging of indexes, if a drive is
//               on the filesystem
//             + what drives lack of the room that they hold for themselves
//             (SpaceShare::set_lacking)
//             + what was let in and is not written yet (SpaceHold)
//             + what uploads under way are expected to write (SpaceClaim)
//
// Thread rule: every method from any thread. They ask the filesystem at most every kSpaceAge, which
// may block for as long as that call does.
#pragma once

#include <memory>
#include <string>
#include <unordered_map>

#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "common/base/result.h"
#include "common/io/clock.h"
#include "common/io/file_system.h"

namespace strata::io {

// The reserve: the smaller of this much and this part of the capacity.
inline constexpr uint64_t kReserveBytes = kGiB;
inline constexpr uint64_t kReserveDivisor = 16;
// With fewer files than this left to make, a filesystem counts as full.
inline constexpr uint64_t kReserveFiles = 256;
// How old the known free space may be, and what may be let through meanwhile: this part of the
// reserve.
inline constexpr std::chrono::milliseconds kSpaceAge{50};
inline constexpr uint64_t kPromisedDivisor = 8;
// A claim that has not moved for so long does not count: whoever sends the data has stalled.
inline constexpr std::chrono::milliseconds kClaimAge{2000};

class SpaceHold;
class SpaceLedger;

// What one user, a drive or the volumes, has to do with its filesystem.
class SpaceShare {
 public:
  ~SpaceShare();
  SpaceShare(const SpaceShare&) = delete;
  SpaceShare& operator=(const SpaceShare&) = delete;

  [[nodiscard]] Space space();
  // 0 when no drive is on the filesystem.
  [[nodiscard]] uint64_t reserve_bytes();
  // For new data that is written at once: kNoSpace if it would touch what is kept.
  [[nodiscard]] Status take(uint64_t bytes);
  // The same for new data that waits to be written, however long.
  [[nodiscard]] Result<SpaceHold> hold(uint64_t bytes);
  // For what may use the reserve: only counts it, and never blocks.
  [[nodiscard]] SpaceHold hold_always(uint64_t bytes);
  // Of space(), what has been let in and is still to be written, or was written since.
  [[nodiscard]] uint64_t pending_bytes();
  // The same question as take(), and nothing is taken.
  [[nodiscard]] Status fits(uint64_t bytes);
  // Whether new data is refused now.
  [[nodiscard]] bool is_full();
  // How much this user lacks of the room that it holds for itself: it goes before new data.
  void set_lacking(uint64_t bytes);
  // How much of that it may allocate now. Where the free space is too little for all users, each is
  // left lacking about the same.
  [[nodiscard]] uint64_t refill_bytes_max(uint64_t free_bytes);
  [[nodiscard]] bool same_filesystem(const SpaceShare& other) const noexcept;

  // For the path of a volume's data: whether blocks may be allocated. A clock and an atomic, but
  // for the times when the free space is asked: the rarer, the more there is.
  [[nodiscard]] bool may_grow() noexcept;

 private:
  friend class SpaceLedger;
  friend class SpaceClaim;
  friend class SpaceHold;
  struct Account;
  SpaceShare(std::shared_ptr<Account> account, uint64_t number)
      : account_(std::move(account)), number_(number) {}
  std::shared_ptr<Account> account_;
  uint64_t number_;  // of this user in the account
};

// Space for a write that has been let in. Nobody else is given it until release(), or the end of
// the object: then the write has been made, or never will be. By one thread at a time.
class SpaceHold {
 public:
  SpaceHold() = default;
  ~SpaceHold() { release(); }
  SpaceHold(SpaceHold&&) noexcept = default;
  SpaceHold& operator=(SpaceHold&& other) noexcept;
  SpaceHold(const SpaceHold&) = delete;
  SpaceHold& operator=(const SpaceHold&) = delete;
  void release() noexcept;

 private:
  friend class SpaceShare;
  friend class SpaceClaim;
  // With the account's mutex held.
  SpaceHold(std::shared_ptr<SpaceShare::Account> account, uint64_t bytes);
  std::shared_ptr<SpaceShare::Account> account_;  // null: nothing is held
  uint64_t bytes_ = 0;
};

// What is expected to be written by something under way. Ends with the object.
class SpaceClaim {
 public:
  explicit SpaceClaim(const SpaceShare& share);
  ~SpaceClaim();
  SpaceClaim(SpaceClaim&&) noexcept = default;
  SpaceClaim& operator=(SpaceClaim&&) = delete;
  SpaceClaim(const SpaceClaim&) = delete;

  // Holds now_bytes, and later_bytes will follow: kNoSpace, and the claim stays as it was, if there
  // is no room for both.
  [[nodiscard]] Result<SpaceHold> expect(uint64_t now_bytes, uint64_t later_bytes);
  // Nothing will follow.
  void release();

 private:
  std::shared_ptr<SpaceShare::Account> account_;
  uint64_t number_;
};

class SpaceLedger {
 public:
  // clock: null for the system's; outlives every share.
  explicit SpaceLedger(const Clock* clock = nullptr) : clock_(clock) {}

  // kDrive: the filesystem keeps a reserve for as long as the share lives.
  enum class User : uint8_t { kDrive, kVolumes };
  // folder: one of the user's, that is there. The file system outlives the share; the ledger need
  // not.
  [[nodiscard]] Result<std::unique_ptr<SpaceShare>> join(FileSystem& files,
                                                         const std::string& folder, User user);

 private:
  const Clock* const clock_;
  Mutex mutex_;
  std::unordered_map<uint64_t, std::weak_ptr<SpaceShare::Account>> accounts_ GUARDED_BY(mutex_);
};

}  // namespace strata::io
