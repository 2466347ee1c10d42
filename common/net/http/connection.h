// Connection: the server's read-request, send-response loop for one socket.
//
// Thread rule: its shard's loop.
#pragma once

#include <chrono>
#include <string>

#include "common/base/deadline.h"
#include "common/net/http/head_parser.h"
#include "common/net/http/request_body.h"
#include "common/net/http/shard.h"

namespace strata::http {

class Connection {
 public:
  // Registers with the shard and notifies the observer. The destructor undoes both.
  Connection(Shard& shard, UniqueFd socket);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // Serves until the connection is to be closed.
  [[nodiscard]] async::Task<void> run();

  // Whether no request is in flight, so that closing loses nothing.
  [[nodiscard]] bool idle() const noexcept { return idle_; }
  // Whether the connection has waited limits.stall_timeout for a request to begin.
  [[nodiscard]] bool idle_too_long(SteadyTime now) const noexcept;
  // Whether a pending send or receive has made no progress for limits.stall_timeout. Call it
  // periodically: the client's reads are detected by comparing two calls.
  [[nodiscard]] bool is_stalled(SteadyTime now) noexcept;
  // Makes every wait on the socket end soon.
  void break_off() noexcept;
  // Like break_off(), but also discards unsent data, which the kernel would keep for minutes.
  void abandon() noexcept;

 private:
  enum class HeadResult { kHead, kRefused, kEnd };
  // Performs the TLS handshake, if configured. False if the connection is unusable.
  [[nodiscard]] async::Task<bool> secure();
  [[nodiscard]] async::Task<HeadResult> receive_head();
  // Whether the connection can serve another request.
  [[nodiscard]] async::Task<bool> serve_request();
  [[nodiscard]] async::Task<void> refuse();
  // Drains input before closing. Otherwise the kernel resets a peer that is still sending, which
  // can destroy the last response in transit.
  [[nodiscard]] async::Task<void> linger();
  void prepare_next();
  void report(const Summary& summary, int status) noexcept;
  // Reports a client that waited for the server to speak first.
  void report_silence() noexcept;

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
  bool gave_reason_ = false;
};

// Serves a connected socket. Call on the shard's loop, after counting the socket in
// common.connections.
[[nodiscard]] async::Task<void> serve_connection(Shard& shard, UniqueFd socket);

// Sends 503 on a connection over the limit, and closes it.
[[nodiscard]] async::Task<void> reject_connection(Shard& shard, UniqueFd socket);

}  // namespace strata::http
