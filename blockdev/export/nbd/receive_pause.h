// ReceivePause: decides when a connection lets requests gather in its socket.
//
// A client with a deep queue that is slower than the server reads a reply, sends a request, and so
// on. If the server takes each request at once, both pay for a wake-up and a send for each, and the
// reply only waits behind those that are still unread. So while the client has unread replies, the
// connection pauses between receives. It backs off if the client runs out of them.
//
// Only a Unix socket shows what its peer has not read. On others there is no pause.
//
// Thread rule: its queue thread only.
#pragma once

#include <chrono>
#include <cstdint>

#include "common/base/deadline.h"

namespace strata::nbd {

class ReceivePause {
 public:
  static constexpr Duration kLength = std::chrono::microseconds(50);
  static constexpr uint32_t kSkipsMax = 1023;

  // The socket outlives this.
  explicit ReceivePause(int socket) noexcept;

  // Call when bytes have arrived, before any reply to them is sent.
  void received() noexcept;
  // Whether to pause before the next receive. True at most once for each call of received().
  [[nodiscard]] bool begin() noexcept;

 private:
  int socket_;
  bool is_unix_;
  bool client_is_behind_ = false;
  bool paused_ = false;      // since the last receive
  uint32_t skips_ = 0;       // after the next look that finds all replies read
  uint32_t skips_left_ = 0;  // receives without a look
};

}  // namespace strata::nbd
