// Pacer: decides when and for how long snapshot copying pauses, so that the volume's clients keep
// kClientShare of their speed.
//
// Their speed is their request rate while nothing is copied: before the instant, and in every
// pause. Any loss beyond the allowed share, from copying or copy-before-write, is a debt that
// pauses repay. So copying runs at full speed if it does not slow the clients. Pauses are bounded,
// so a snapshot finishes under any load.
//
// The caller supplies the time; no method blocks.
//
// Thread rule: one thread at a time.
#pragma once

#include <chrono>
#include <cstdint>

#include "common/base/deadline.h"

namespace strata::snapshot {

// A sample of the request counters of a volume's clients.
struct ClientActivity {
  SteadyTime at;
  uint64_t requests = 0;  // summed over open queues, so it falls when one closes
  uint64_t held = 0;      // of them, writes that found their chunk closed
  bool writing = false;   // a write is in flight
};

class Pacer {
 public:
  static constexpr double kClientShare = 0.8;
  // A pause is at most so many times as long as the work before it, and at most kPauseMax.
  static constexpr int kPausePerWorkMax = 8;
  static constexpr std::chrono::milliseconds kPauseMax{500};
  // While nothing is owed, a pause of kProbe after every kProbeEvery finds the clients' speed.
  static constexpr std::chrono::milliseconds kProbe{25};
  static constexpr std::chrono::milliseconds kProbeEvery{500};

  // Takes the baseline from two samples between which nothing was copied or kept.
  Pacer(const ClientActivity& from, const ClientActivity& to) noexcept;

  [[nodiscard]] bool pause_is_due(const ClientActivity& now) noexcept;
  // Call when copying has stopped. Returns the length of the pause; end_pause follows.
  [[nodiscard]] Duration begin_pause(const ClientActivity& now) noexcept;
  void end_pause(const ClientActivity& now) noexcept;

 private:
  void account(const ClientActivity& now) noexcept;

  ClientActivity last_;     // accounted up to here
  ClientActivity resumed_;  // the end of the last pause
  double speed_ = 0;        // requests a second; 0: the volume is not in use
  double owed_ = 0;         // seconds at that speed
};

}  // namespace strata::snapshot
