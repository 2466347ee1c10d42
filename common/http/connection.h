// Connection: reads heads from one socket and has each answered, until one side wants to end.
//
// Thread rule: its shard's loop.
#pragma once

#include <chrono>
#include <string>

#include "common/base/deadline.h"
#include "common/http/head_parser.h"
#include "common/http/request_body.h"
#include "common/http/shard.h"

namespace strata::http {

class Connection {
 public:
  // Enters itself into the shard and tells the observer; leaves both when it dies.
  Connection(Shard& shard, UniqueFd socket);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // Serves until the connection is to be closed.
  [[nodiscard]] async::Task<void> run();

  // Whether no request is being answered, so that nothing is lost by breaking it off.
  [[nodiscard]] bool idle() const noexcept { return idle_; }
  // Whether it has waited for the beginning of a request for long (limits.short_patience).
  [[nodiscard]] bool rests(SteadyTime now) const noexcept;
  // Whether its client has neither sent nor read anything for as long, though it should. To be
  // asked from time to time: what it has read shows between two times.
  [[nodiscard]] bool stands_still(SteadyTime now) noexcept;
  // Makes every wait on the socket end soon.
  void break_off() noexcept;
  // The same, and what the client has not read is dropped: the kernel would keep it for minutes.
  void abandon() noexcept;

 private:
  enum class Heard { kHead, kRefused, kEnd };
  // Agrees on TLS where the server has it; false if nothing comes of the connection.
  [[nodiscard]] async::Task<bool> secure();
  [[nodiscard]] async::Task<Heard> receive_head();
  // Whether the connection can serve another request.
  [[nodiscard]] async::Task<bool> answer();
  [[nodiscard]] async::Task<void> refuse();
  // Lets the peer read the last response although it may still be sending: without this the kernel
  // answers its bytes with a reset, which can destroy the response on its way.
  [[nodiscard]] async::Task<void> linger();
  void prepare_next();
  void report(const Summary& summary, int status) noexcept;

  Shard& shard_;
  Channel channel_;
  std::string address_;  // of the peer: "127.0.0.1", "::1", "unix"
  std::string peer_;     // with its port, for the log
  RequestHead head_;
  std::string request_id_;
  std::string scratch_;
  Refusal refusal_;
  SteadyTime began_ = std::chrono::steady_clock::now();
  bool idle_ = true;
  bool broken_off_ = false;
};

// Serves a connected socket on the shard's loop, which is the current one. Counted in
// common.connections already.
[[nodiscard]] async::Task<void> serve_connection(Shard& shard, UniqueFd socket);

// Tells the peer of a socket beyond the limit that the server is full, and lets go of it.
[[nodiscard]] async::Task<void> turn_away(Shard& shard, UniqueFd socket);

}  // namespace strata::http
