// The connection lifecycle: handshake, keep-alive, rejections and lingering close.
#include "common/net/http/connection.h"

#include <linux/sockios.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <utility>

#include "common/base/log.h"
#include "common/base/parse.h"
#include "common/net/http/in_flight_request.h"
#include "common/net/http/request_exchange.h"
#include "common/runtime/async/socket.h"

namespace strata::http {
namespace {

using namespace std::chrono_literals;

// Limits on draining unwanted input before a close.
constexpr Duration kLingerTimeMax = 10s;
constexpr Duration kLingerSilence = 2s;
constexpr uint64_t kLingerBytesMax = 64 * kMiB;
// Response heads and request heads beyond this are not kept by idle connections.
constexpr size_t kIdleTextMax = 2 * kKiB;
// Health checks that only connect leave sooner than this.
constexpr Duration kSilenceReported = 500ms;

// An IPv4 client of an IPv6 listener has its IPv4 address. The port is 0 where there is none.
HostPort peer_of(int fd) {
  sockaddr_storage address{};
  socklen_t length = sizeof address;
  if (getpeername(fd, reinterpret_cast<sockaddr*>(&address), &length) != 0) return {"gone", 0};
  HostPort peer = async::to_host_port(address).value_or(HostPort{"unix", 0});
  constexpr std::string_view kMapped = "::ffff:";
  if (peer.host.starts_with(kMapped) && peer.host.find('.') != std::string::npos) {
    peer.host.erase(0, kMapped.size());
  }
  return peer;
}

// Tells a peer under TLS that nothing was cut off (RFC 8446 section 6.1), if that takes no waiting.
// Nothing is sent after it.
void send_close_notify(Channel& channel) {
  tls::Session& session = channel.encryption->session;
  if (channel.broken || !session.output().empty()) return;
  session.close();
  const Bytes alert = session.output();
  if (alert.empty()) return;
  (void)::send(channel.socket.fd(), alert.data(), alert.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  session.consume(alert.size());
}

}  // namespace

void RequestIds::next(std::string& out) {
  next_ += step_;
  // The finaliser of SplitMix64: a bijection, so different numbers stay different.
  uint64_t mixed = next_;
  mixed = (mixed ^ (mixed >> 30)) * 0xbf58476d1ce4e5b9U;
  mixed = (mixed ^ (mixed >> 27)) * 0x94d049bb133111ebU;
  mixed ^= mixed >> 31;
  static constexpr char kDigits[] = "0123456789ABCDEF";
  out.resize(16);
  for (size_t i = 16; i-- > 0; mixed >>= 4) out[i] = kDigits[mixed & 15];
}

Connection::Connection(Shard& shard, UniqueFd socket)
    : shard_(shard), channel_(async::Socket(std::move(socket)), shard.blocks) {
  HostPort peer = peer_of(channel_.socket.fd());
  // Policies and trusted-proxy lists refer to this machine by the listener's IPv4 address.
  if (shard_.common.ipv6_loopback_too && peer.host == "::1") peer.host = "127.0.0.1";
  address_ = peer.host;
  peer_ = peer.port == 0 ? peer.host : peer.to_string();
  shard_.connections.insert(this);
  if (shard_.common.observer != nullptr) shard_.common.observer->connection_opened();
}

Connection::~Connection() {
  shard_.connections.erase(this);
  if (shard_.common.observer != nullptr) shard_.common.observer->connection_closed();
  shard_.common.connections.fetch_sub(1, std::memory_order_relaxed);
}

bool Connection::idle_too_long(SteadyTime now) const noexcept {
  return now - began_ > shard_.common.limits.stall_timeout;
}

bool Connection::is_stalled(SteadyTime now) noexcept {
  if (channel_.waits_since == SteadyTime()) return false;
  int unsent_bytes = 0;
  const bool known = ioctl(channel_.socket.fd(), SIOCOUTQ, &unsent_bytes) == 0;
  if (known && std::exchange(channel_.unsent_bytes, unsent_bytes) != unsent_bytes) {
    channel_.waits_since = now;
    return false;
  }
  return now - channel_.waits_since > shard_.common.limits.stall_timeout;
}

void Connection::break_off() noexcept {
  broken_off_ = true;
  if (idle_ && channel_.encryption) send_close_notify(channel_);
  channel_.socket.shutdown();
}

void Connection::abandon() noexcept {
  const ::linger reset{.l_onoff = 1, .l_linger = 0};
  (void)setsockopt(channel_.socket.fd(), SOL_SOCKET, SO_LINGER, &reset, sizeof(reset));
  break_off();
}

async::Task<bool> Connection::secure() {
  if (shard_.common.tls == nullptr) co_return true;
  const Deadline deadline = Deadline::after(shard_.common.limits.handshake_timeout);
  std::shared_ptr<const tls::Context> context = shard_.common.tls->get();
  const Status begun = co_await channel_.begin_tls(std::move(context), deadline);
  const bool in_clear = !begun.ok() && begun.error().reason == tls::kReasonNotTls;
  if (begun.ok() || (in_clear && shard_.common.allow_plaintext)) co_return true;
  log::debug("http.tls_refused", {{"peer", peer_}, {"error", begun.error().to_string()}});
  if (begun.error().reason == tls::kReasonHandshakeFailed && shard_.common.observer != nullptr) {
    shard_.common.observer->connection_failed(
        peer_, "TlsHandshakeFailed",
        begun.error().message + "; the client must trust the certificate of --tls-cert");
  } else if (!in_clear) {
    report_silence();
  }
  if (!in_clear) co_return false;
  // Reply in plaintext, so that a plain HTTP client can read the error.
  refusal_ = {400, "this port speaks HTTPS: use https:// in the URL"};
  co_await refuse();
  if (!channel_.broken && !broken_off_) co_await linger();
  co_return false;
}

async::Task<void> Connection::run() {
  shard_.thread.check();
  const bool secured = co_await secure();
  if (!secured) co_return;
  bool again = true;
  while (again && !shard_.stopping) {
    const HeadResult head_result = co_await receive_head();
    if (broken_off_) co_return;
    if (head_result == HeadResult::kEnd) {
      if (channel_.encryption) {
        send_close_notify(channel_);
      } else if (request_id_.empty() && channel_.received == 0) {
        report_silence();
      }
      co_return;
    }
    idle_ = false;
    if (head_result == HeadResult::kRefused) {
      co_await refuse();
      again = false;
    } else {
      again = co_await serve_request();
    }
    idle_ = again;
    if (again) prepare_next();
  }
  if (!channel_.broken && !broken_off_) co_await linger();
}

void Connection::prepare_next() {
  channel_.shrink();
  if (scratch_.capacity() > kIdleTextMax) scratch_ = std::string();
  if (head_.target.capacity() > kIdleTextMax || head_.headers.all().capacity() > 64) {
    head_ = RequestHead();
  }
}

async::Task<Connection::HeadResult> Connection::receive_head() {
  const ServerLimits& limits = shard_.common.limits;
  ReadBuffer& buffer = channel_.buffer;
  HeadScanner scanner(limits.head_bytes_max);
  channel_.received = buffer.bytes().size();
  channel_.sent = 0;
  began_ = std::chrono::steady_clock::now();
  Deadline deadline = Deadline::after(buffer.empty() ? limits.idle_timeout : limits.head_timeout);
  for (;;) {
    const HeadScanner::State state = scanner.scan(as_text(buffer.bytes()));
    if (state == HeadScanner::State::kRefused) {
      refusal_ = scanner.refusal();
      co_return HeadResult::kRefused;
    }
    if (state == HeadScanner::State::kComplete) break;
    const bool first_bytes = buffer.empty();
    const size_t have = buffer.bytes().size();
    buffer.reserve(have == buffer.capacity() ? have + 1 : ReadBuffer::kIdleBytes);
    const Result<size_t> got = co_await channel_.fill(deadline);
    if (!got.ok()) {
      if (got.error().code != Code::kTimeout || first_bytes) co_return HeadResult::kEnd;
      refusal_ = {408, "the head did not arrive in time"};
      co_return HeadResult::kRefused;
    }
    if (*got == 0) co_return HeadResult::kEnd;
    if (first_bytes) {
      began_ = std::chrono::steady_clock::now();
      deadline = Deadline::at(began_ + limits.head_timeout);
    }
  }
  const std::string_view head = as_text(buffer.bytes()).substr(0, scanner.head_size());
  const std::optional<Refusal> refusal = parse_head(head, limits.headers_max, head_);
  if (refusal) {
    refusal_ = *refusal;
    co_return HeadResult::kRefused;
  }
  resolve_client(shard_.common.site, address_, channel_.encryption != nullptr, head_);
  buffer.consume(scanner.head_size());
  co_return HeadResult::kHead;
}

async::Task<bool> Connection::serve_request() {
  shard_.thread.check();
  shard_.ids.next(request_id_);
  RequestExchange exchange(shard_, channel_, head_, request_id_, scratch_);
  const InFlightRequest until_reported(exchange);
  co_await shard_.common.handler.handle(exchange);
  if (!exchange.responded() && !channel_.broken) {
    ResponseHead head;
    head.status = 500;
    std::string body = shard_.common.handler.refusal(500, "the request was not answered",
                                                     request_id_, head.headers);
    const Status sent = co_await exchange.respond(std::move(head), std::move(body));
    static_cast<void>(sent);  // a failure sets channel_.broken
  }
  const bool again = co_await exchange.finish();
  report(exchange.summary(), exchange.status());
  co_return again;
}

async::Task<void> Connection::refuse() {
  shard_.thread.check();
  shard_.ids.next(request_id_);
  ResponseHead head;
  head.status = refusal_.status;
  const std::string body =
      shard_.common.handler.refusal(refusal_.status, refusal_.why, request_id_, head.headers);
  write_response_head(head, body.size(), ConnectionHeader::kClose, shard_.date.now(), scratch_);
  const Status sent =
      co_await channel_.send(as_bytes(scratch_), as_bytes(body), shard_.common.limits.body_timeout);
  static_cast<void>(sent);  // a failure sets channel_.broken
  head_ = RequestHead();    // a partly parsed head must not reach the log
  report({.operation = "refused",
          .error = shard_.common.handler.refusal_code(refusal_.status),
          .reason = std::string(refusal_.why),
          .parts = {}},
         refusal_.status);
}

void Connection::report_silence() noexcept {
  if (shard_.common.observer == nullptr || broken_off_ || address_ == "unix") return;
  if (std::chrono::steady_clock::now() - began_ < kSilenceReported) return;
  shard_.common.observer->connection_failed(
      peer_, "NoRequest",
      "the client waited and sent no request; that is normal for a spare connection of a pool or "
      "a browser, but an NBD client needs the NBD port");
}

async::Task<void> Connection::linger() {
  const bool half_closed = co_await channel_.end_sending(Deadline::after(kLingerSilence));
  if (!half_closed) co_return;
  const Deadline end = Deadline::after(kLingerTimeMax);
  uint64_t discarded = 0;
  while (discarded <= kLingerBytesMax) {
    channel_.buffer.consume(channel_.buffer.bytes().size());
    const Deadline deadline = end.earlier(Deadline::after(kLingerSilence));
    const Result<size_t> got = co_await channel_.fill(deadline);
    if (!got.ok() || *got == 0) co_return;
    discarded += *got;
    channel_.buffer.widen();
  }
}

void Connection::report(const Summary& summary, int status) noexcept {
  if (shard_.common.observer == nullptr) return;
  const bool forwarded = !head_.client.empty() && head_.client != address_;
  const std::string_view peer = forwarded ? head_.client : peer_;
  for (const Summary::Part& part : summary.parts) {
    shard_.common.observer->exchange_done({part.summary, part.method, part.path, &head_,
                                           request_id_, peer, part.status, 0, 0, part.elapsed});
  }
  ExchangeRecord record{summary, head_.method, head_.path, &head_, request_id_, peer, status};
  // Bytes of a pipelined next request are in the buffer already and belong to that.
  record.request_bytes = channel_.received - channel_.buffer.bytes().size();
  record.response_bytes = channel_.sent;
  record.elapsed = std::chrono::steady_clock::now() - began_;
  if (!summary.reason.empty()) record.first_reason = !std::exchange(gave_reason_, true);
  shard_.common.observer->exchange_done(record);
}

async::Task<void> serve_connection(Shard& shard, UniqueFd socket) {
  shard.thread.check();
  // A local, so it is destroyed before the task leaves its group; parameters live as long as the
  // frame.
  Connection connection(shard, std::move(socket));
  co_await connection.run();
}

async::Task<void> reject_connection(Shard& shard, UniqueFd socket) {
  shard.thread.check();
  Channel channel(async::Socket(std::move(socket)), shard.blocks);
  std::string request_id;
  shard.ids.next(request_id);
  ResponseHead head;
  head.status = 503;
  const std::string body = shard.common.handler.refusal(
      503, "the server has as many connections as it takes: retry later", request_id, head.headers);
  std::string text;
  write_response_head(head, body.size(), ConnectionHeader::kClose, shard.date.now(), text);
  const Deadline end = Deadline::after(kLingerSilence);
  if (shard.common.tls != nullptr) {
    std::shared_ptr<const tls::Context> context = shard.common.tls->get();
    const Status begun = co_await channel.begin_tls(std::move(context), end);
    const bool in_clear = !begun.ok() && begun.error().reason == tls::kReasonNotTls;
    if (!begun.ok() && !(in_clear && shard.common.allow_plaintext)) co_return;
  }
  const Status sent = co_await channel.send(as_bytes(text), as_bytes(body), kLingerSilence);
  if (!sent.ok()) co_return;
  const bool half_closed = co_await channel.end_sending(end);
  if (!half_closed) co_return;
  channel.buffer.reserve(ReadBuffer::kIdleBytes);
  for (uint64_t discarded = 0; discarded <= kLingerBytesMax;) {
    channel.buffer.consume(channel.buffer.bytes().size());
    const Result<size_t> got = co_await channel.fill(end);
    if (!got.ok() || *got == 0) co_return;
    discarded += *got;
  }
}

}  // namespace strata::http
