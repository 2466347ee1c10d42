// Recognizes HTTP and TLS clients that reach the NBD port by mistake.
#pragma once

#include <atomic>
#include <chrono>
#include <string>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/deadline.h"

namespace strata::nbd {

// The problem, for the log, if a client's first bytes are those of HTTP or TLS; else empty.
[[nodiscard]] std::string_view foreign_client_problem(Bytes first_bytes) noexcept;

// An HTTP response with an error that the clouds' clients display.
[[nodiscard]] std::string response_for_http_client();

// In NBD the server speaks first, and an HTTP client cannot read a response behind that greeting.
// So for a while after such a client, the greeting waits briefly for a request: the client's retry
// gets a readable error, and NBD clients are not delayed at other times.
//
// Thread rule: any thread.
class GreetingDelay {
 public:
  void saw_foreign_client(SteadyTime now) noexcept {
    until_.store(now + kPeriod, std::memory_order_relaxed);
  }
  // When to greet a client that has connected now.
  [[nodiscard]] SteadyTime greet_at(SteadyTime now) const noexcept {
    return now < until_.load(std::memory_order_relaxed) ? now + kDelay : now;
  }

 private:
  static constexpr std::chrono::seconds kPeriod{60};
  static constexpr std::chrono::milliseconds kDelay{100};
  std::atomic<SteadyTime> until_{SteadyTime()};
};

}  // namespace strata::nbd
