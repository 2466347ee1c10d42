// The per-filesystem account behind SpaceShare, SpaceHold and SpaceClaim.
#include "common/runtime/io/space_ledger.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <map>
#include <utility>

#include "common/base/mutex.h"

namespace strata::io {

namespace {

// Upper bound on any disk's write rate in bytes per second. It determines how long a reading of the
// free space can be trusted.
constexpr uint64_t kFillingRateMax = 8 * kGiB;
constexpr Duration kGrowthPollMin = std::chrono::milliseconds(1);
constexpr Duration kGrowthPollMax = std::chrono::milliseconds(200);

uint64_t less(uint64_t from, uint64_t bytes) {
  return from - std::min(from, bytes);
}

int64_t ticks(SteadyTime time) {
  return time.time_since_epoch().count();
}

}  // namespace

struct SpaceShare::Account {
  struct User {
    FileSystem* files;
    std::string folder;
    bool needs_reserve;
    uint64_t lacking = 0;
  };
  struct Claim {
    uint64_t bytes = 0;
    SteadyTime moved_at{};
    bool counts = false;
  };

  explicit Account(const Clock* given) : clock(given != nullptr ? *given : own_clock) {}

  SystemClock own_clock;
  const Clock& clock;
  Mutex mutex;
  uint64_t filesystem GUARDED_BY(mutex) = 0;
  Space space GUARDED_BY(mutex);
  SteadyTime refreshed_at GUARDED_BY(mutex){};
  uint64_t promised GUARDED_BY(mutex) = 0;  // bytes admitted by take() since then
  uint64_t held GUARDED_BY(mutex) = 0;      // bytes in live SpaceHolds
  // Bytes of holds released since `space` was read, which it may not reflect yet.
  uint64_t released GUARDED_BY(mutex) = 0;
  uint64_t claimed GUARDED_BY(mutex) = 0;  // bytes in claims that have not stalled
  uint64_t lacking GUARDED_BY(mutex) = 0;  // the sum of all users' shortfalls
  uint64_t drives GUARDED_BY(mutex) = 0;
  uint64_t next_number GUARDED_BY(mutex) = 1;
  std::map<uint64_t, User> users GUARDED_BY(mutex);
  std::unordered_map<uint64_t, Claim> claims GUARDED_BY(mutex);
  // For may_grow: until when the cached result is valid.
  std::atomic<int64_t> growth_until{0};
  std::atomic<bool> growth{true};

  [[nodiscard]] uint64_t reserve() const REQUIRES(mutex) {
    return drives == 0 ? 0 : std::min(kReserveBytes, space.capacity_bytes / kReserveDivisor);
  }
  [[nodiscard]] uint64_t kept() const REQUIRES(mutex) { return reserve() + lacking; }
  [[nodiscard]] uint64_t pending() const REQUIRES(mutex) { return promised + held + released; }
  void refresh_if_stale() REQUIRES(mutex) {
    const SteadyTime now = clock.steady_now();
    if (now - refreshed_at <= kSpaceAge && promised + released <= reserve() / kPromisedDivisor)
      return;
    refresh(now);
  }
  // Queries through any user's folder that still exists: a drive's may have been moved away.
  void read_space() REQUIRES(mutex) {
    for (const auto& [number, user] : users) {
      const auto found = user.files->space(user.folder);
      if (!found.ok() || found->filesystem != filesystem) continue;
      space = *found;
      break;
    }
    released = 0;
  }
  void refresh(SteadyTime now) REQUIRES(mutex) {
    read_space();
    refreshed_at = now;
    promised = 0;
    claimed = 0;
    for (auto& [number, claim] : claims) {
      claim.counts = now - claim.moved_at <= kClaimAge;
      if (claim.counts) claimed += claim.bytes;
    }
  }
  // Near the limit, the decision is made only on a fresh reading of the free space.
  [[nodiscard]] Status admit(uint64_t bytes) REQUIRES(mutex) {
    refresh_if_stale();
    if (bytes + reserve() / kPromisedDivisor > usable_bytes()) read_space();
    return check(bytes);
  }
  [[nodiscard]] uint64_t usable_bytes() const REQUIRES(mutex) {
    return less(space.available_bytes, kept() + pending() + claimed);
  }
  [[nodiscard]] Status check(uint64_t bytes) const REQUIRES(mutex) {
    if (bytes <= usable_bytes() && space.available_files >= kReserveFiles) return {};
    if (space.available_files < kReserveFiles) {
      return Error(Code::kNoSpace, "the filesystem has no room for more files; delete some");
    }
    return Error(
        Code::kNoSpace,
        fmt::format("the disk is full ({} bytes free, of which {} are kept for deletes and "
                    "for what is being written); delete something or add space",
                    space.available_bytes, less(space.available_bytes, usable_bytes())));
  }
};

SpaceShare::~SpaceShare() {
  const MutexLock lock(account_->mutex);
  const auto user = account_->users.find(number_);
  account_->lacking -= user->second.lacking;
  if (user->second.needs_reserve) --account_->drives;
  account_->users.erase(user);
}

Space SpaceShare::space() {
  const MutexLock lock(account_->mutex);
  account_->refresh_if_stale();
  return account_->space;
}

uint64_t SpaceShare::reserve_bytes() {
  const MutexLock lock(account_->mutex);
  return account_->reserve();
}

Status SpaceShare::take(uint64_t bytes) {
  const MutexLock lock(account_->mutex);
  TRY(account_->admit(bytes));
  account_->promised += bytes;
  return {};
}

Result<SpaceHold> SpaceShare::hold(uint64_t bytes) {
  const MutexLock lock(account_->mutex);
  TRY(account_->admit(bytes));
  return SpaceHold(account_, bytes);
}

SpaceHold SpaceShare::hold_always(uint64_t bytes) {
  const MutexLock lock(account_->mutex);
  return {account_, bytes};
}

uint64_t SpaceShare::pending_bytes() {
  const MutexLock lock(account_->mutex);
  return account_->pending();
}

Status SpaceShare::fits(uint64_t bytes) {
  const MutexLock lock(account_->mutex);
  return account_->admit(bytes);
}

bool SpaceShare::is_full() {
  const MutexLock lock(account_->mutex);
  account_->refresh_if_stale();
  return account_->space.available_bytes <= account_->kept() ||
         account_->space.available_files < kReserveFiles;
}

void SpaceShare::set_shortfall(uint64_t bytes) {
  const MutexLock lock(account_->mutex);
  uint64_t& mine = account_->users.at(number_).lacking;
  account_->lacking = account_->lacking - mine + bytes;
  mine = bytes;
  account_->growth_until.store(0, std::memory_order_relaxed);
}

uint64_t SpaceShare::refill_bytes_max(uint64_t free_bytes) {
  const MutexLock lock(account_->mutex);
  const uint64_t stays_lacking = less(account_->lacking, free_bytes);
  return less(account_->users.at(number_).lacking,
              stays_lacking / std::max<uint64_t>(account_->drives, 1));
}

bool SpaceShare::same_filesystem(const SpaceShare& other) const noexcept {
  return account_ == other.account_;
}

bool SpaceShare::may_grow() noexcept {
  const SteadyTime now = account_->clock.steady_now();
  if (ticks(now) < account_->growth_until.load(std::memory_order_relaxed)) {
    return account_->growth.load(std::memory_order_relaxed);
  }
  // If another thread holds the mutex, use the cached result.
  if (!account_->mutex.try_lock()) return account_->growth.load(std::memory_order_relaxed);
  const MutexLock lock(account_->mutex, std::adopt_lock);
  account_->refresh(now);
  const uint64_t usable_bytes =
      less(account_->space.available_bytes, account_->kept() + account_->held);
  const auto lasts = std::chrono::nanoseconds(usable_bytes / (kFillingRateMax / 1'000'000'000));
  const SteadyTime until = now + std::clamp<Duration>(std::chrono::duration_cast<Duration>(lasts),
                                                      kGrowthPollMin, kGrowthPollMax);
  // Without a drive there is no reserve, and the filesystem itself reports when it is full.
  account_->growth.store(usable_bytes > 0 || account_->drives == 0, std::memory_order_relaxed);
  account_->growth_until.store(ticks(until), std::memory_order_relaxed);
  return account_->growth.load(std::memory_order_relaxed);
}

SpaceHold::SpaceHold(std::shared_ptr<SpaceShare::Account> account, uint64_t bytes)
    : account_(std::move(account)), bytes_(bytes) {
  account_->held += bytes_;
}

SpaceHold& SpaceHold::operator=(SpaceHold&& other) noexcept {
  std::swap(account_, other.account_);
  std::swap(bytes_, other.bytes_);
  return *this;
}

void SpaceHold::release() noexcept {
  const std::shared_ptr<SpaceShare::Account> account = std::exchange(account_, nullptr);
  if (!account) return;
  const MutexLock lock(account->mutex);
  account->held -= bytes_;
  account->released += bytes_;
}

SpaceClaim::SpaceClaim(const SpaceShare& share) : account_(share.account_) {
  const MutexLock lock(account_->mutex);
  number_ = account_->next_number++;
  account_->claims.emplace(number_, SpaceShare::Account::Claim{});
}

SpaceClaim::~SpaceClaim() {
  if (!account_) return;  // moved from
  release();
  const MutexLock lock(account_->mutex);
  account_->claims.erase(number_);
}

void SpaceClaim::release() {
  const MutexLock lock(account_->mutex);
  SpaceShare::Account::Claim& mine = account_->claims.at(number_);
  if (mine.counts) account_->claimed -= mine.bytes;
  mine = {};
}

Result<SpaceHold> SpaceClaim::expect(uint64_t now_bytes, uint64_t later_bytes) {
  const MutexLock lock(account_->mutex);
  account_->refresh_if_stale();
  SpaceShare::Account::Claim& mine = account_->claims.at(number_);
  const uint64_t before = mine.counts ? mine.bytes : 0;
  account_->claimed -= before;
  Status fits = account_->check(now_bytes + later_bytes);
  if (!fits.ok()) {
    account_->read_space();  // a refusal ends an upload, and another one may just have freed space
    fits = account_->check(now_bytes + later_bytes);
  }
  if (!fits.ok()) {
    account_->claimed += before;
    return fits.error();
  }
  account_->claimed += later_bytes;
  mine = {.bytes = later_bytes, .moved_at = account_->clock.steady_now(), .counts = true};
  return SpaceHold(account_, now_bytes);
}

Result<std::unique_ptr<SpaceShare>> SpaceLedger::join(FileSystem& files, const std::string& folder,
                                                      User user) {
  TRY_ASSIGN(const Space space, files.space(folder));
  std::shared_ptr<SpaceShare::Account> account;
  {
    const MutexLock lock(mutex_);
    auto& known = accounts_[space.filesystem];
    account = known.lock();
    if (!account) known = account = std::make_shared<SpaceShare::Account>(clock_);
  }
  const MutexLock lock(account->mutex);
  account->filesystem = space.filesystem;
  account->space = space;
  account->refreshed_at = account->clock.steady_now();
  account->growth_until.store(0, std::memory_order_relaxed);
  const uint64_t number = account->next_number++;
  const bool drive = user == User::kDrive;
  account->drives += drive ? 1 : 0;
  account->users.emplace(number, SpaceShare::Account::User{&files, folder, drive});
  return std::unique_ptr<SpaceShare>(new SpaceShare(std::move(account), number));
}

}  // namespace strata::io
