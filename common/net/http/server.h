// Server: HTTP/1.1 over TCP or a Unix socket on a set of event loops.
//
// The raw head is checked by one strict parser before anything of the body is read (head_parser.h).
// Thread rule: start and stop on the thread that owns the loops' life; handlers run on the loop of
// their connection.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/memory_account.h"
#include "common/base/result.h"
#include "common/net/http/message.h"
#include "common/net/http/site.h"
#include "common/net/tls/current_context.h"
#include "common/runtime/async/byte_source.h"
#include "common/runtime/async/event_loop.h"
#include "common/runtime/async/socket.h"
#include "common/runtime/async/task.h"

// Opaque to this library, which only carries them from the handler to the observer.
namespace strata::gateway {
struct Api;
struct Operation;
}  // namespace strata::gateway

namespace strata::http {

// The handler's description of a request, for logs, metrics and the console. The views have static
// storage.
struct Summary {
  struct Part;

  const gateway::Api* api = nullptr;
  const gateway::Operation* row = nullptr;  // null: no operation of a cloud's API
  std::string_view operation{};             // the row's name, or a label such as "unknown"
  std::string caller{};                     // verified by the signature; empty: anonymous
  std::string_view error{};                 // the API's code of the error, if it was one
  std::string reason{};                     // explains the error in the log; holds no secret
  // "BUCKET", "BUCKET/KEY" or a disk. Empty for the service, or if only the operation can tell.
  std::string resource{};
  std::string rule{};  // the id of the fault rule that fired, or the limit that was hit
  std::chrono::nanoseconds held{};  // how long rules and profiles kept it waiting
  std::vector<Part> parts;          // the requests of a batch
  std::string ignored{};            // parameters that had no effect, separated by spaces
};
struct Summary::Part {
  Summary summary;
  std::string method;
  std::string path;
  int status = 0;
  std::chrono::nanoseconds elapsed{};
};

// One request and its response. "100 Continue" is sent on the first read from body(). The handler
// calls exactly one of the respond functions, or the begin_stream() sequence.
class Exchange {
 public:
  virtual ~Exchange() = default;
  [[nodiscard]] virtual const RequestHead& request() const noexcept = 0;
  // Sixteen upper-case hex digits; unique in this process and very likely globally.
  [[nodiscard]] virtual const std::string& request_id() const noexcept = 0;
  // The body after transfer decoding, at most request().content_length bytes. A peer that stops or
  // breaks the framing gives kClosed, kTimeout or kInvalidArgument.
  [[nodiscard]] virtual async::ByteSource& body() noexcept = 0;

  // Sends head and body in one write. For HEAD, only the body's length is sent.
  [[nodiscard]] virtual async::Task<Status> respond(ResponseHead head, std::string body) = 0;
  // Content-Length without a body: for responses to HEAD.
  [[nodiscard]] virtual async::Task<Status> respond_head(ResponseHead head, uint64_t length) = 0;
  // A streamed body of a known length. The end of the body (its last 64 KiB at most) is sent after
  // the source has confirmed its own end (see ByteSource::ended), so a source that verifies never
  // delivers a whole wrong body. If the source fails, or gives another length, the error comes back
  // and either
  // - nothing was sent yet: responded() is false again and the handler may respond otherwise; or
  // - the connection is broken off, so that the client cannot take a short body for a whole one.
  [[nodiscard]] virtual async::Task<Status> respond_stream(ResponseHead head, uint64_t length,
                                                           async::ByteSource& body) = 0;
  // A body of unknown length, pushed piece by piece: begin, any number of pieces, end. A handler
  // that returns before the end breaks the connection off, so that the client cannot take a short
  // body for a whole one (only an HTTP/1.0 client can't tell).
  [[nodiscard]] virtual async::Task<Status> begin_stream(ResponseHead head) = 0;
  [[nodiscard]] virtual async::Task<Status> send_piece(Bytes piece) = 0;  // not for HEAD: ignored
  [[nodiscard]] virtual async::Task<Status> end_stream() = 0;
  // Waits for `length`, or until the server stops, or (with `for_peer`) until the client
  // disconnects. Returns whether the full time elapsed.
  [[nodiscard]] virtual async::Task<bool> pause(Duration length, bool for_peer) = 0;
  // Ends a running pause as if its time had elapsed. From another task on the same loop.
  virtual void wake() noexcept {}
  // Resets the connection instead of sending the response, or the rest of it.
  virtual void reset() noexcept = 0;
  // Like reset(), but the client notices at once, while the handler goes on.
  virtual void disconnect() noexcept { reset(); }
  // Whether a response was started.
  [[nodiscard]] virtual bool responded() const noexcept = 0;
  // For the handler to fill in.
  [[nodiscard]] virtual Summary& summary() noexcept = 0;
  // Cancels the request's waits, from another task on the same loop. A pause ends, an incomplete
  // body fails, and the connection closes after the response.
  virtual void interrupt() noexcept {}
};

class Handler {
 public:
  virtual ~Handler() = default;
  // Handles the exchange. If it returns without responding, the server sends 500.
  [[nodiscard]] virtual async::Task<void> handle(Exchange& exchange) = 0;
  // The body of the response to a request that did not parse or was refused before the handler.
  [[nodiscard]] virtual std::string refusal(int status, std::string_view why,
                                            std::string_view request_id, Headers& headers) = 0;
  // The error code in that body, for the log; empty if it has none. Has static storage.
  [[nodiscard]] virtual std::string_view refusal_code(int /*status*/) { return {}; }
};

// Passed to the Observer after every exchange, and before that for each part of a batch. The
// observer runs on the connection's loop and must be quick.
struct ExchangeRecord {
  const Summary& summary;
  std::string_view method{};
  std::string_view path{};            // without query: presigned queries are secrets
  const RequestHead* head = nullptr;  // includes secrets; empty if it did not parse
  std::string_view request_id{};
  std::string_view peer{};  // the connection's address and port, or the client behind a proxy
  int status = 0;
  uint64_t request_bytes = 0;
  uint64_t response_bytes = 0;
  std::chrono::nanoseconds elapsed{};
  bool first_reason = false;  // the first exchange of its connection whose summary has a reason
};
class Observer {
 public:
  virtual ~Observer() = default;
  virtual void connection_opened() noexcept = 0;
  virtual void connection_closed() noexcept = 0;
  virtual void exchange_done(const ExchangeRecord& record) noexcept = 0;
  // A connection ended before its first request, in a way that suggests a client's mistake.
  virtual void connection_failed(std::string_view /*peer*/, std::string_view /*error*/,
                                 std::string_view /*reason*/) noexcept {}
};

struct ServerLimits {
  size_t head_bytes_max = size_t{32} * 1024;  // request line and headers
  size_t headers_max = 200;
  size_t connections_max = 12'000;                  // further connections get 503
  std::chrono::milliseconds head_timeout{30'000};   // from the first byte of a head to its end
  std::chrono::milliseconds idle_timeout{120'000};  // between requests
  std::chrono::milliseconds body_timeout{60'000};   // between pieces of a body, either way
  // The total wait for a body is limited to body_grace plus the time its bytes take at the minimum
  // rate (never 0). This drops clients that trickle bytes.
  std::chrono::milliseconds body_grace{60'000};
  uint64_t body_bytes_per_second_min = 1024;
  std::chrono::milliseconds handshake_timeout{15'000};  // for the whole TLS handshake
  // How long a stalled client may hold resources that others wait for; see StallMonitor.
  std::chrono::milliseconds stall_timeout{5'000};
  MemoryAccount* memory = nullptr;  // charged for body buffers; null: no limit
};

class Server {
 public:
  // Listener, handler, observer (may be null), loops and TLS context outlive the server.
  // Connections are assigned to the loops round-robin. tls: null for plaintext; otherwise TLS is
  // required unless `allow_plaintext` is set.
  Server(std::vector<async::EventLoop*> loops, async::Listener listener, Handler& handler,
         Observer* observer, ServerLimits limits, const tls::CurrentContext* tls = nullptr,
         bool allow_plaintext = false, Site site = {});
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  [[nodiscard]] uint16_t port() const noexcept;
  // Starts accepting; the loops are running or will be.
  void start();
  // Stops accepting, closes idle connections, lets exchanges in flight end until the deadline, then
  // breaks them off; returns when none is left, handlers included. Call once, from outside the
  // loops while they run. A server that was started must be stopped before it is destroyed.
  void stop(Deadline deadline);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

// Reads a whole body of at most limit bytes; kTooLarge beyond. `body` outlives the task.
[[nodiscard]] async::Task<Result<std::string>> read_all(async::ByteSource& body, size_t limit);

// One request and its response over a Unix socket, blocking: how the command line talks to the
// server. The response's body is at most 64 MiB (kTooLarge beyond). timeout bounds the whole
// exchange (kTimeout); kClosed if the server goes away within its response.
struct ClientResponse {
  int status = 0;
  std::string body;
};
[[nodiscard]] Result<ClientResponse> request_over_unix(const std::string& socket_path,
                                                       std::string_view method,
                                                       std::string_view target,
                                                       std::string_view body,
                                                       std::chrono::seconds timeout);

}  // namespace strata::http
