// Schedule: computes when a worker's next step is due, from its previous steps and the operator's
// commands. It has no thread or clock: callers pass the time.
//
// Thread rule: none of its own; the Scheduler's lock guards it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/backoff.h"
#include "common/base/codec/json_codec.h"
#include "common/runtime/worker/token_bucket.h"
#include "common/runtime/worker/worker.h"

namespace strata::worker {

// The delay after a failed step. It doubles with each consecutive failure, up to the maximum.
inline constexpr Duration kBackoffFirst = std::chrono::seconds(1);
inline constexpr Duration kBackoffLast = std::chrono::minutes(5);
// Caps the wait that a worker may request.
inline constexpr Duration kWaitMax = std::chrono::hours(24 * 30);

enum class State {
  kIdle,     // nothing to do until its time comes, or somebody starts it
  kRunning,  // in the middle of a pass; between two steps it may be held back by its rate
  kPaused,   // by a person, until resumed
  kFailed,   // its last step failed; it is tried again
};
JSON_NAMES(State, "idle", "running", "paused", "failed")

class Schedule {
 public:
  Schedule(uint64_t rate, bool paused) : bucket_(rate), paused_(paused) {}

  // When the next step may begin; nullopt while it is paused or stepping.
  [[nodiscard]] std::optional<SteadyTime> due() const noexcept;
  void step_begins() noexcept { stepping_ = true; }
  void step_ended(const Result<Step>& step, SteadyTime now);
  // The next step is due as soon as the rate lets it.
  void wake(SteadyTime now) noexcept;
  void set_paused(bool paused) noexcept { paused_ = paused; }
  void set_rate(uint64_t rate, SteadyTime now) { bucket_.set_rate(rate, now); }

  [[nodiscard]] State state() const noexcept;
  [[nodiscard]] bool paused() const noexcept { return paused_; }
  [[nodiscard]] uint64_t rate() const noexcept { return bucket_.rate(); }
  [[nodiscard]] uint64_t bytes() const noexcept { return bytes_; }
  [[nodiscard]] uint32_t failures() const noexcept { return failures_; }
  // The last step's error, if it failed.
  [[nodiscard]] const std::string& reason() const noexcept { return reason_; }

 private:
  TokenBucket bucket_;
  bool paused_;
  bool stepping_ = false;
  bool more_ = false;
  bool woken_ = false;  // while stepping
  uint32_t failures_ = 0;
  Backoff backoff_{kBackoffFirst, kBackoffLast};
  std::string reason_;
  uint64_t bytes_ = 0;
  SteadyTime due_{};
};

}  // namespace strata::worker
