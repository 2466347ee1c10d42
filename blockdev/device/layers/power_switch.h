// PowerSwitch: triggers a simulated power cut on several volumes at the same instant. It is tripped
// by a command, or by the N-th write or flush counted across those volumes.
//
// Thread rule: any thread; wait() blocks.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <utility>

#include "common/base/mutex.h"

namespace strata::layers {

// The write or flush at which the power fails; 0 disables that trigger.
struct CutTrigger {
  uint64_t at_write = 0;
  uint64_t at_flush = 0;
};

class PowerSwitch {
 public:
  enum class State : uint8_t { kArmed, kTripped, kCancelled };

  // on_trip runs on the tripping thread, which may be a queue thread that holds a cache's mutex. It
  // must not block or call into a cache.
  explicit PowerSwitch(std::function<void()> on_trip = {}) : on_trip_(std::move(on_trip)) {}

  // Call once, after every volume is armed with this switch.
  void start_counting(CutTrigger trigger) noexcept {
    trigger_ = trigger;
    counting_ = true;
  }
  void count_write() noexcept {
    if (counting_ && ++writes_ == trigger_.at_write) trip();
  }
  void count_flush() noexcept {
    if (counting_ && ++flushes_ == trigger_.at_flush) trip();
  }
  // Only the first call of trip() or cancel() has an effect.
  void trip() noexcept { settle(State::kTripped); }
  void cancel() noexcept { settle(State::kCancelled); }

  [[nodiscard]] State state() const noexcept { return state_; }
  // Blocks until the switch is cancelled, or is tripped and on_trip has returned.
  [[nodiscard]] State wait() {
    UniqueLock lock(mutex_);
    settled_changed_.wait(lock, [this]() REQUIRES(mutex_) { return settled_; });
    return state_;
  }

 private:
  void settle(State to) noexcept {
    State armed = State::kArmed;
    if (!state_.compare_exchange_strong(armed, to)) return;
    if (to == State::kTripped && on_trip_) on_trip_();
    const MutexLock lock(mutex_);
    settled_ = true;
    settled_changed_.notify_all();
  }

  CutTrigger trigger_;
  std::atomic<bool> counting_{false};
  const std::function<void()> on_trip_;
  std::atomic<State> state_{State::kArmed};
  std::atomic<uint64_t> writes_{0};
  std::atomic<uint64_t> flushes_{0};
  Mutex mutex_;
  std::condition_variable settled_changed_;
  bool settled_ GUARDED_BY(mutex_) = false;
};

}  // namespace strata::layers
