// Shrinks the reserve file for writes that lack space, and regrows it in the background.
#include "objstore/store/local/drive/reserve_file.h"

#include <pthread.h>

#include <algorithm>
#include <utility>

#include "common/base/log.h"
#include "common/base/thread.h"
#include "objstore/store/local/drive/identity.h"
#include "objstore/store/local/drive/startup_space.h"

namespace strata::drive {

namespace {

// Space is released and reallocated in pieces: their minimum size, and their fraction of the file.
constexpr uint64_t kPieceBytesMin = 64 * kKiB;
constexpr uint64_t kPieceDivisor = 32;
// The limit of one allocation, which bounds how long it delays a write that needs space.
constexpr uint64_t kAllocatedBytesMax = 8 * kMiB;
constexpr uint64_t kDiskBlockBytes = 4 * kKiB;
constexpr Duration kWaitForSpace = std::chrono::milliseconds(20);
// A waiting write updates waited_at_ at least this often.
constexpr Duration kStillWaiting = std::chrono::seconds(1);
constexpr Duration kAllocateEvery = std::chrono::milliseconds(100);
constexpr Duration kBetweenPieces = std::chrono::milliseconds(1);
// `lacking` is called after this part of the space went to the log, and this often while a write
// waits.
constexpr uint64_t kLoggedDivisor = 8;
constexpr Duration kReclaimInterval = std::chrono::seconds(1);

}  // namespace

ReserveFile::ReserveFile(Deps deps) : deps_(std::move(deps)) {
  const auto there = deps_.files.info(deps_.path);
  // A sparse copy of the file reserves no space.
  if (there.ok()) set_left(std::min(there->size_bytes, there->allocated_bytes));
  if (!there.ok()) set_left(0);
}

ReserveFile::~ReserveFile() {
  end();
}

void ReserveFile::begin() {
  const MutexLock lock(mutex_);
  waits_ = true;
  // A start that was short of space left its data in the old logs: have `lacking` called.
  if (scarce_.exchange(false)) logged_ = deps_.bytes;
}

void ReserveFile::hold() {
  const MutexLock lock(mutex_);
  holds_ = true;
  if (is_whole()) return;
  // Created now, so that the background finds it: see open_or_create.
  (void)open_or_create();
  start_thread();
}

void ReserveFile::end() {
  std::thread thread;
  {
    const MutexLock lock(mutex_);
    waits_ = false;
    stopping_ = true;
    deps_.share.set_shortfall(0);
    thread = std::move(thread_);
  }
  changed_.notify_all();
  if (thread.joinable()) thread.join();
}

void ReserveFile::refill() {
  if (is_whole()) return;
  const MutexLock lock(mutex_);
  if (waits_ && holds_ && !is_whole()) (void)allocate_some();
}

uint64_t ReserveFile::kept_from(Use use) const noexcept {
  if (use == Use::kLog || use == Use::kFile) return 0;
  if (use == Use::kTable) return most_ / 8;
  return reclaims_ > 0 ? most_ / 2 : deps_.bytes;
}

bool ReserveFile::may_allocate_ahead(uint64_t bytes) const {
  return is_whole() && deps_.share.hold(bytes).ok();
}

bool ReserveFile::make_space(Use use, uint64_t bytes) {
  UniqueLock lock(mutex_);
  // While the drive opens, no other writer needs the share that is held back.
  const uint64_t kept = waits_ || use == Use::kMerge ? kept_from(use) : 0;
  const uint64_t piece =
      std::max({round_up(bytes, kPieceBytesMin), kPieceBytesMin, deps_.bytes / kPieceDivisor});
  const uint64_t before = left_;
  if (before > kept && give_up(std::min(piece, before - kept))) {
    if (use == Use::kLog) logged_ += before - left_;
    if (waits_) start_thread();
    if (should_reclaim()) changed_.notify_all();
    return true;
  }
  if (use == Use::kMerge || use == Use::kFile || !waits_) return false;
  if (!std::exchange(wait_logged_, true)) {
    log::warning("drive.no_room", {{"path", deps_.path},
                                   {"advice", "delete something or add space: it then goes on"}});
  }
  ++waiting_;
  changed_.wait_for(lock, kWaitForSpace);
  waited_at_ = std::chrono::steady_clock::now().time_since_epoch().count();
  --waiting_;
  return waits_;
}

bool ReserveFile::is_waited_for() const noexcept {
  if (waiting_ > 0) return true;
  const SteadyTime last{SteadyTime::duration(waited_at_.load())};
  return last != SteadyTime() && std::chrono::steady_clock::now() - last < kStillWaiting;
}

bool ReserveFile::give_up(uint64_t bytes) {
  const auto file = deps_.files.open(deps_.path, {.write = true});
  if (!file.ok() || !(*file)->truncate(left_ - bytes).ok()) {
    set_left(0);  // whatever it is, it is of no use
    return false;
  }
  set_left(left_ - bytes);
  return true;
}

void ReserveFile::set_left(uint64_t bytes) {
  left_ = bytes;
  most_ = std::max(most_.load(), std::min(bytes, deps_.bytes));
  if (stopping_) return;
  deps_.share.set_shortfall(deps_.bytes - std::min(deps_.bytes, bytes));
}

bool ReserveFile::should_reclaim() const noexcept {
  if (logged_ >= deps_.bytes / kLoggedDivisor && logged_ > 0) return true;
  return is_waited_for() && std::chrono::steady_clock::now() - reclaimed_at_ >= kReclaimInterval;
}

// Creates no file in a folder that was emptied. The folder can be emptied right after the check, so
// only a file that is really missing is opened with `create`.
Result<std::unique_ptr<io::File>> ReserveFile::open_or_create() const {
  auto file = deps_.files.open(deps_.path, {.write = true});
  if (file.ok() || file.error().code != Code::kNotFound) return file;
  TRY(check_folder());
  return deps_.files.open(deps_.path, {.write = true, .create = true});
}

Status ReserveFile::check_folder() const {
  const auto identity = deps_.files.info(io::join_path(io::parent_path(deps_.path), kIdentityName));
  if (!identity.ok()) return identity.error();
  return {};
}

// Takes at most half of the free space, since garbage collection needs some too. It also takes only
// this drive's share, because a delete needs space on every drive of the filesystem.
bool ReserveFile::allocate_some() {
  const auto free = deps_.files.space(io::parent_path(deps_.path));
  if (!free.ok() || !check_folder().ok()) return false;
  // The first piece, for deletes, ignores kLeftFreeBytes: table files would use up that space.
  const bool first = left_ < kPieceBytesMin;
  const uint64_t usable =
      free->available_bytes - std::min(free->available_bytes, first ? 0 : kLeftFreeBytes);
  const uint64_t bytes = std::min({deps_.share.refill_bytes_max(usable),
                                   first ? kPieceBytesMin - left_ : kAllocatedBytesMax,
                                   round_down(usable / 2, kDiskBlockBytes)});
  if (bytes == 0) return false;
  const auto file = open_or_create();
  if (!file.ok()) return false;
  if (!(*file)->truncate(left_).ok() || !allocate(**file, bytes).ok()) return false;
  set_left(left_ + bytes);
  wait_logged_ = false;
  return true;
}

Status ReserveFile::allocate(io::File& file, uint64_t bytes) {
  Status done = file.allocate(left_, bytes);
  if (done.ok() || done.error().code == Code::kNoSpace) return done;
  // The filesystem cannot preallocate, so write zeros.
  const ByteVector zeros(kPieceBytesMin);
  for (uint64_t at = 0; at < bytes; at += zeros.size()) {
    const auto now = static_cast<size_t>(std::min<uint64_t>(zeros.size(), bytes - at));
    TRY(file.write_at(left_ + at, Bytes(zeros).first(now)));
  }
  return file.sync_data();
}

void ReserveFile::start_thread() {
  if (!holds_ || working_ || stopping_) return;
  if (thread_.joinable()) thread_.join();  // it has nothing more to do
  auto thread = strata::start_thread("keeping room for an index", [this] { work(); });
  if (!thread.ok()) {
    log::warning("drive.reserve", {{"path", deps_.path}, {"error", thread.error().message}});
    return;  // the next write that needs space tries again
  }
  working_ = true;
  thread_ = std::move(thread).value();
}

void ReserveFile::work() {
  pthread_setname_np(pthread_self(), "reserve");
  UniqueLock lock(mutex_);
  while (!stopping_ && !is_whole()) {
    const bool got_some = allocate_some();
    if (should_reclaim()) {
      logged_ = 0;
      reclaimed_at_ = std::chrono::steady_clock::now();
      lock.unlock();
      deps_.lacking();
      lock.lock();
    }
    // Yield to writes that need space.
    changed_.wait_for(lock, got_some ? kBetweenPieces : kAllocateEvery,
                      [this]() REQUIRES(mutex_) { return stopping_ || should_reclaim(); });
  }
  working_ = false;
}

}  // namespace strata::drive
