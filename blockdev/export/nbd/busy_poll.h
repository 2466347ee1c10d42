// BusyPoll: decides when a queue thread polls its ring instead of sleeping.
//
// A client that sends one request at a time makes the thread sleep twice for each: for the disk,
// and for the next request. To wake a core can take as long as a fast disk's read, above all in a
// virtual machine. So for such a client the thread polls, which costs processor time. It never does
// while requests overlap, and ever more seldom for a kind of wait that outlasts the window.
//
// Thread rule: its queue thread only.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>

#include "common/base/deadline.h"

namespace strata::nbd {

class BusyPoll {
 public:
  static constexpr Duration kWindow = std::chrono::microseconds(150);
  static constexpr uint32_t kSingleRequestsMin = 32;  // in a row, before it polls
  static constexpr uint32_t kSkipsMax = 255;

  // A request lasts from its header until its reply has been sent.
  void request_begun() noexcept;
  void requests_ended(uint32_t count) noexcept;
  // Whether the loop's next turn must not sleep.
  [[nodiscard]] bool polls(SteadyTime now) noexcept;

 private:
  struct Backoff {
    uint32_t skips = 0;       // after the next poll that finds nothing
    uint32_t skips_left = 0;  // waits to sleep through
  };
  void end_poll(bool in_time) noexcept;
  void begin_wait(SteadyTime now) noexcept;

  uint32_t requests_ = 0;
  uint32_t single_requests_ = 0;
  bool wait_ended_ = false;
  std::array<Backoff, 2> backoffs_{};  // of waits for the client, and for the disk
  Backoff* polling_ = nullptr;
  SteadyTime window_end_{};
};

}  // namespace strata::nbd
