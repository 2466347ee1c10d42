// MemoryAccount: the memory budget that all in-flight requests share.
//
// A caller takes the size of a large buffer from the account and gives it back with the buffer. At
// the limit it can use less (take_spare, is_tight), queue (wait), or fail. Allocations below
// kCountedBytesMin are not worth counting one by one. They and other untracked memory, such as
// caches and the allocator's free lists, are measured periodically and reported through
// set_untracked(). Requests share the remainder.
//
// Thread rule: any thread. While nobody waits, taking and giving back are one atomic each.
#pragma once

#include <atomic>
#include <cstdint>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/mutex.h"

namespace strata {

class MemoryAccount {
 public:
  static constexpr uint64_t kCountedBytesMin = 16 * kKiB;

  explicit MemoryAccount(uint64_t limit_bytes) noexcept;
  MemoryAccount(const MemoryAccount&) = delete;
  MemoryAccount& operator=(const MemoryAccount&) = delete;

  // False at the limit, and while others wait for their turn.
  [[nodiscard]] bool take(uint64_t bytes) noexcept;
  // Like take(), for optional buffers: leaves a quarter of the capacity for required ones.
  [[nodiscard]] bool take_spare(uint64_t bytes) noexcept;
  // For callers that could otherwise never progress: may exceed the limit, unless it already is
  // exceeded.
  [[nodiscard]] bool take_over_limit(uint64_t bytes) noexcept;
  // For small, bounded allocations that must not fail.
  void take_always(uint64_t bytes) noexcept;
  void give_back(uint64_t bytes) noexcept;

  // An entry in the wait queue. It must stay alive until it is granted or cancelled.
  class Waiter {
   public:
    // The bytes have been taken for it. Called once, on any thread, perhaps within wait();
    // afterwards the account does not touch it. Must not call the account.
    virtual void granted() noexcept = 0;

   protected:
    ~Waiter() = default;

   private:
    friend MemoryAccount;
    uint64_t bytes_ GUARDED_BY(&MemoryAccount::mutex_) = 0;
    Waiter* before_ GUARDED_BY(&MemoryAccount::mutex_) = nullptr;
    Waiter* after_ GUARDED_BY(&MemoryAccount::mutex_) = nullptr;
    bool waits_ GUARDED_BY(&MemoryAccount::mutex_) = false;
  };
  void wait(Waiter& waiter, uint64_t bytes) noexcept;
  // True if the waiter was dequeued; granted() will not be called. False if granted() has been or
  // is being called.
  [[nodiscard]] bool cancel(Waiter& waiter) noexcept;
  // Counts a caller that waits outside this queue, so that is_short() reflects it.
  void begin_external_wait() noexcept { external_waiters_.fetch_add(1, std::memory_order_relaxed); }
  void end_external_wait() noexcept { external_waiters_.fetch_sub(1, std::memory_order_relaxed); }

  // More than half of the capacity is taken: callers that can use less should.
  [[nodiscard]] bool is_tight() const noexcept {
    return taken_.load(std::memory_order_relaxed) > capacity_.load(std::memory_order_relaxed) / 2;
  }
  // A caller is waiting: spare buffers are to be freed, and stalled holders lose their memory.
  [[nodiscard]] bool is_short() const noexcept {
    return waiting_.load(std::memory_order_relaxed) != 0 ||
           external_waiters_.load(std::memory_order_relaxed) != 0;
  }

  // Reports the process's untracked memory. Requests always keep a quarter of the limit.
  void set_untracked(uint64_t bytes) noexcept;

  [[nodiscard]] uint64_t limit() const noexcept { return limit_; }
  // The bytes that requests may currently hold, and the bytes that they do hold.
  [[nodiscard]] uint64_t capacity() const noexcept {
    return capacity_.load(std::memory_order_relaxed);
  }
  [[nodiscard]] uint64_t taken() const noexcept { return taken_.load(std::memory_order_relaxed); }
  [[nodiscard]] uint64_t used() const noexcept {
    return taken() + untracked_.load(std::memory_order_relaxed);
  }
  // Totals since the start: waits, and refusals after a wait.
  [[nodiscard]] uint64_t waits() const noexcept { return waits_.load(std::memory_order_relaxed); }
  [[nodiscard]] uint64_t refusals() const noexcept {
    return refusals_.load(std::memory_order_relaxed);
  }

 private:
  [[nodiscard]] bool add_within(uint64_t bytes, uint64_t bound) noexcept;
  void serve() noexcept REQUIRES(mutex_);
  void unlink(Waiter& waiter) noexcept REQUIRES(mutex_);

  const uint64_t limit_;
  // Read by everybody, changed seldom.
  std::atomic<uint64_t> capacity_;
  std::atomic<uint64_t> untracked_{0};
  std::atomic<uint32_t> waiting_{0};
  std::atomic<uint32_t> external_waiters_{0};
  std::atomic<uint64_t> waits_{0};
  std::atomic<uint64_t> refusals_{0};
  Mutex mutex_;
  Waiter* first_ GUARDED_BY(mutex_) = nullptr;
  Waiter* last_ GUARDED_BY(mutex_) = nullptr;
  alignas(64) std::atomic<uint64_t> taken_{0};
};

// Holds bytes of a MemoryAccount and gives them back on destruction.
class MemoryLease {
 public:
  MemoryLease() = default;
  // Adopts bytes that were already taken.
  MemoryLease(MemoryAccount& account, uint64_t bytes) noexcept
      : account_(&account), bytes_(bytes) {}
  MemoryLease(MemoryLease&& other) noexcept
      : account_(other.account_), bytes_(std::exchange(other.bytes_, 0)) {}
  MemoryLease& operator=(MemoryLease&& other) noexcept {
    std::swap(account_, other.account_);
    std::swap(bytes_, other.bytes_);
    return *this;
  }
  MemoryLease(const MemoryLease&) = delete;
  MemoryLease& operator=(const MemoryLease&) = delete;
  ~MemoryLease() { shrink_to(0); }

  [[nodiscard]] uint64_t bytes() const noexcept { return bytes_; }
  void shrink_to(uint64_t bytes) noexcept {
    if (bytes >= bytes_) return;
    account_->give_back(bytes_ - bytes);
    bytes_ = bytes;
  }
  // Grows the lease to `bytes` with take_spare(); false if that fails. Always succeeds with a null
  // account.
  [[nodiscard]] bool grow_to(MemoryAccount* account, uint64_t bytes) noexcept {
    if (account == nullptr || bytes <= bytes_) return true;
    if (!account->take_spare(bytes - bytes_)) return false;
    account_ = account;
    bytes_ = bytes;
    return true;
  }

 private:
  MemoryAccount* account_ = nullptr;
  uint64_t bytes_ = 0;
};

}  // namespace strata
