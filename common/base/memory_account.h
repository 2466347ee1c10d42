// MemoryAccount: how much memory everything that is under way may hold together.
//
// Who needs a large buffer takes its size here and gives it back with the buffer. At the limit
// there are three answers: do with less (take_spare, is_tight), wait in turn (wait), or be refused.
// What is smaller than kCountedBytesMin is not taken one by one: counting would cost more than it
// weighs. That and all that nobody takes, such as caches and what the allocator keeps, is measured
// from time to time and told by set_other; requests have what it leaves.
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
  // The same for who can do without: leaves a quarter to those who cannot.
  [[nodiscard]] bool take_spare(uint64_t bytes) noexcept;
  // For who could never go on otherwise: may pass the limit, but not when it has been passed.
  [[nodiscard]] bool take_beyond(uint64_t bytes) noexcept;
  // For what is small, bounded, and cannot be refused.
  void take_always(uint64_t bytes) noexcept;
  void give_back(uint64_t bytes) noexcept;

  // Somebody who waits in turn. Lives until it was granted or cancelled.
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
  // True: it waits no more, and granted() will not be called. False: it has been, or is being.
  [[nodiscard]] bool cancel(Waiter& waiter) noexcept;
  // Counts one who waits in a way of its own, so that is_short() says so.
  void begin_want() noexcept { wanting_.fetch_add(1, std::memory_order_relaxed); }
  void end_want() noexcept { wanting_.fetch_sub(1, std::memory_order_relaxed); }

  // More than half is taken: who can do with less should.
  [[nodiscard]] bool is_tight() const noexcept {
    return taken_.load(std::memory_order_relaxed) > room_.load(std::memory_order_relaxed) / 2;
  }
  // Somebody waits: what is kept for later goes, and who holds memory and stands still loses it.
  [[nodiscard]] bool is_short() const noexcept {
    return waiting_.load(std::memory_order_relaxed) != 0 ||
           wanting_.load(std::memory_order_relaxed) != 0;
  }

  // What the process holds besides. A quarter of the limit stays for requests in any case.
  void set_other(uint64_t bytes) noexcept;

  [[nodiscard]] uint64_t limit() const noexcept { return limit_; }
  // What requests may take at present, and have taken.
  [[nodiscard]] uint64_t room() const noexcept { return room_.load(std::memory_order_relaxed); }
  [[nodiscard]] uint64_t taken() const noexcept { return taken_.load(std::memory_order_relaxed); }
  [[nodiscard]] uint64_t used() const noexcept {
    return taken() + other_.load(std::memory_order_relaxed);
  }
  // Since the start: who had to wait, and who was refused after waiting.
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
  std::atomic<uint64_t> room_;
  std::atomic<uint64_t> other_{0};
  std::atomic<uint32_t> waiting_{0};
  std::atomic<uint32_t> wanting_{0};
  std::atomic<uint64_t> waits_{0};
  std::atomic<uint64_t> refusals_{0};
  Mutex mutex_;
  Waiter* first_ GUARDED_BY(mutex_) = nullptr;
  Waiter* last_ GUARDED_BY(mutex_) = nullptr;
  alignas(64) std::atomic<uint64_t> taken_{0};
};

// Memory that was taken, given back when this goes.
class MemoryLease {
 public:
  MemoryLease() = default;
  // Of bytes that have been taken.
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
  // Takes what is missing to `bytes`, if others leave it; false if they do not. Without an account
  // there is always room.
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
