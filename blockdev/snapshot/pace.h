// Pace: when the copying of a snapshot pauses, and for how long, so that the volume's clients keep
// kClientShare of their speed.
//
// Their speed is the rate of their requests while nothing is copied: before the instant, and in
// every pause. What they lose beyond their share, by the copying or by the keeping of old data, is
// owed to them, and pauses pay it back. So the copying runs at full speed beside clients that it
// does not slow down. Pauses are bounded, so that a snapshot ends under any load.
//
// It is given the time, and never waits. Thread rule: one thread at a time.
#pragma once

#include <chrono>
#include <cstdint>

#include "common/base/deadline.h"

namespace strata::snapshot {

// What the clients of a volume have done up to a moment.
struct ClientUse {
  SteadyTime at;
  uint64_t requests = 0;  // of the queues that there are: it falls when one is closed
  uint64_t held = 0;      // of them, writes that found their chunk closed
  bool writing = false;   // a write is under way
};

class Pace {
 public:
  static constexpr double kClientShare = 0.8;
  // A pause is at most so many times as long as the work before it, and at most kPauseMax.
  static constexpr int kPausePerWorkMax = 8;
  static constexpr std::chrono::milliseconds kPauseMax{500};
  // While nothing is owed, a pause of kProbe after every kProbeEvery finds the clients' speed.
  static constexpr std::chrono::milliseconds kProbe{25};
  static constexpr std::chrono::milliseconds kProbeEvery{500};

  // Nothing was copied or kept between the two.
  Pace(const ClientUse& from, const ClientUse& to) noexcept;

  [[nodiscard]] bool pause_is_due(const ClientUse& now) noexcept;
  // The copying has stopped: for how long. end_pause follows.
  [[nodiscard]] Duration begin_pause(const ClientUse& now) noexcept;
  void end_pause(const ClientUse& now) noexcept;

 private:
  void account(const ClientUse& now) noexcept;

  ClientUse last_;     // accounted up to here
  ClientUse resumed_;  // the end of the last pause
  double speed_ = 0;   // requests a second; 0: the volume is not in use
  double owed_ = 0;    // seconds at that speed
};

}  // namespace strata::snapshot
