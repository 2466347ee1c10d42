// MemoryAccount's atomic fast path and its queue of waiters.
#include "common/base/memory_account.h"

#include <algorithm>

#include "common/base/check.h"

namespace strata {
namespace {

// The fractions of the capacity, and of the limit, that are always left.
constexpr uint64_t kSpareDivisor = 4;
constexpr uint64_t kRequestsDivisor = 4;

}  // namespace

MemoryAccount::MemoryAccount(uint64_t limit_bytes) noexcept
    : limit_(limit_bytes), capacity_(limit_bytes) {}

bool MemoryAccount::add_within(uint64_t bytes, uint64_t bound) noexcept {
  uint64_t taken = taken_.load(std::memory_order_relaxed);
  do {
    if (taken > bound || bytes > bound - taken) return false;
  } while (!taken_.compare_exchange_weak(taken, taken + bytes));
  return true;
}

bool MemoryAccount::take(uint64_t bytes) noexcept {
  return waiting_.load(std::memory_order_relaxed) == 0 && add_within(bytes, capacity());
}

bool MemoryAccount::take_spare(uint64_t bytes) noexcept {
  const uint64_t capacity = this->capacity();
  return !is_short() && add_within(bytes, capacity - capacity / kSpareDivisor);
}

bool MemoryAccount::take_over_limit(uint64_t bytes) noexcept {
  uint64_t taken = taken_.load(std::memory_order_relaxed);
  do {
    if (taken > capacity()) return false;
  } while (!taken_.compare_exchange_weak(taken, taken + bytes));
  return true;
}

void MemoryAccount::take_always(uint64_t bytes) noexcept {
  taken_.fetch_add(bytes, std::memory_order_relaxed);
}

// If give_back() races with wait(), at least one sees the other: each updates its own counter
// before it reads the other's.
void MemoryAccount::give_back(uint64_t bytes) noexcept {
  const uint64_t before = taken_.fetch_sub(bytes);
  CHECK(before >= bytes, "more was given back than was taken");
  if (waiting_.load() == 0) return;
  const MutexLock lock(mutex_);
  serve();
}

void MemoryAccount::wait(Waiter& waiter, uint64_t bytes) noexcept {
  const MutexLock lock(mutex_);
  waiter.bytes_ = bytes;
  waiter.before_ = last_;
  waiter.after_ = nullptr;
  waiter.waits_ = true;
  (last_ == nullptr ? first_ : last_->after_) = &waiter;
  last_ = &waiter;
  waiting_.fetch_add(1);
  waits_.fetch_add(1, std::memory_order_relaxed);
  serve();
}

bool MemoryAccount::cancel(Waiter& waiter) noexcept {
  const MutexLock lock(mutex_);
  if (!waiter.waits_) return false;
  unlink(waiter);
  refusals_.fetch_add(1, std::memory_order_relaxed);
  serve();  // the next waiter may need less
  return true;
}

void MemoryAccount::set_untracked(uint64_t bytes) noexcept {
  untracked_.store(bytes, std::memory_order_relaxed);
  const uint64_t least = limit_ / kRequestsDivisor;
  capacity_.store(std::max(limit_ - std::min(bytes, limit_), least));
  if (waiting_.load() == 0) return;
  const MutexLock lock(mutex_);
  serve();
}

void MemoryAccount::serve() noexcept {
  while (first_ != nullptr && add_within(first_->bytes_, capacity())) {
    Waiter& next = *first_;
    unlink(next);
    next.granted();
  }
}

void MemoryAccount::unlink(Waiter& waiter) noexcept {
  (waiter.before_ == nullptr ? first_ : waiter.before_->after_) = waiter.after_;
  (waiter.after_ == nullptr ? last_ : waiter.after_->before_) = waiter.before_;
  waiter.waits_ = false;
  waiting_.fetch_sub(1);
}

}  // namespace strata
