// SpaceLedger: accounts for each filesystem's free space across all writers in this process.
//
// By default all drives and volumes of a server lie on one filesystem. If each of them looked at
// the free space alone, each would give away all of it. So they share one account:
//
//   available = what may be written now
//             + the reserve, kept for deletes, metadata and the merging of indexes, if a drive is
//               on the filesystem
//             + the shortfall of the drives' own reserves (SpaceShare::set_shortfall)
//             + admitted writes that are not done yet (SpaceHold)
//             + the expected writes of in-flight uploads (SpaceClaim)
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
#include "common/runtime/io/clock.h"
#include "common/runtime/io/file_system.h"

namespace strata::io {

// The reserve is the smaller of kReserveBytes and capacity / kReserveDivisor.
inline constexpr uint64_t kReserveBytes = kGiB;
inline constexpr uint64_t kReserveDivisor = 16;
// With fewer files than this left to make, a filesystem counts as full.
inline constexpr uint64_t kReserveFiles = 256;
// How long the free space is cached, and the fraction of the reserve that may be admitted
// meanwhile.
inline constexpr std::chrono::milliseconds kSpaceAge{50};
inline constexpr uint64_t kPromisedDivisor = 8;
// A claim without progress for this long is ignored: its sender has stalled.
inline constexpr std::chrono::milliseconds kClaimAge{2000};

class SpaceHold;
class SpaceLedger;

// The handle of one user, a drive or the volumes, on its filesystem's account.
class SpaceShare {
 public:
  ~SpaceShare();
  SpaceShare(const SpaceShare&) = delete;
  SpaceShare& operator=(const SpaceShare&) = delete;

  [[nodiscard]] Space space();
  // 0 when no drive is on the filesystem.
  [[nodiscard]] uint64_t reserve_bytes();
  // For new data that is written at once: kNoSpace if it would use reserved space.
  [[nodiscard]] Status take(uint64_t bytes);
  // The same for new data that waits to be written, however long.
  [[nodiscard]] Result<SpaceHold> hold(uint64_t bytes);
  // For writes that may use the reserve: only counts them, and never blocks.
  [[nodiscard]] SpaceHold hold_always(uint64_t bytes);
  // Bytes admitted that space() does not reflect: not yet written, or written since it was read.
  [[nodiscard]] uint64_t pending_bytes();
  // Checks like take(), but takes nothing.
  [[nodiscard]] Status fits(uint64_t bytes);
  // Whether new data is refused now.
  [[nodiscard]] bool is_full();
  // Sets how many bytes this user's own reserve is short. They have priority over new data.
  void set_shortfall(uint64_t bytes);
  // How much of its shortfall this user may allocate now. If free space does not suffice for all
  // users, each is left about equally short.
  [[nodiscard]] uint64_t refill_bytes_max(uint64_t free_bytes);
  [[nodiscard]] bool same_filesystem(const SpaceShare& other) const noexcept;

  // For the volume data path: whether blocks may be allocated. Usually costs a clock read and an
  // atomic load; the more space is free, the less often the filesystem is queried.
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

// Space reserved for an admitted write. Release or destroy it once the write is done or abandoned.
// One thread at a time.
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

// Space that an in-flight upload is expected to need. Released on destruction.
class SpaceClaim {
 public:
  explicit SpaceClaim(const SpaceShare& share);
  ~SpaceClaim();
  SpaceClaim(SpaceClaim&&) noexcept = default;
  SpaceClaim& operator=(SpaceClaim&&) = delete;
  SpaceClaim(const SpaceClaim&) = delete;

  // Holds now_bytes, and later_bytes will follow: kNoSpace, and the claim stays as it was, if the
  // two do not fit.
  [[nodiscard]] Result<SpaceHold> expect(uint64_t now_bytes, uint64_t later_bytes);
  // Drops the claim: the upload will write nothing more.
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
  // `folder` is an existing folder of the user. The file system outlives the share; the ledger need
  // not.
  [[nodiscard]] Result<std::unique_ptr<SpaceShare>> join(FileSystem& files,
                                                         const std::string& folder, User user);

 private:
  const Clock* const clock_;
  Mutex mutex_;
  std::unordered_map<uint64_t, std::weak_ptr<SpaceShare::Account>> accounts_ GUARDED_BY(mutex_);
};

}  // namespace strata::io
