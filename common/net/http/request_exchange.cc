// Sends buffered, streamed and chunked responses, and decides on keep-alive.
#include "common/net/http/request_exchange.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <utility>

namespace strata::http {
namespace {

using namespace std::chrono_literals;

// Up to this much unread body is drained to keep the connection. More costs more than reconnecting.
constexpr uint64_t kDrainBytesMax = 256 * kKiB;
constexpr Duration kDrainPieceTimeout = 2s;
// The tail of a streamed body that is withheld until its source confirms success.
constexpr size_t kHeldBytesMax = 64 * kKiB;
static_assert(kHeldBytesMax <= BlockPool::kBlockBytes);

// Whether the end of a chunked body seems to have arrived. Otherwise its rest may be of any length,
// and the peer has to learn with the response that the connection ends.
bool has_last_chunk(const Channel& channel) noexcept {
  return as_text(channel.buffer.bytes()).find("0\r\n\r\n") != std::string_view::npos;
}

// Whether "100 Continue" precedes the response although no body follows; RFC 9110 section 10.1.1
// allows both. S3 sends it, and without it botocore misreads the connection's next response, on
// Google's XML API too. With it, Azure's C++ SDK misreads an error's body and aborts. The headers
// decide, since a port serves several APIs and also tells other clouds' clients where to go.
bool continues_empty_body(const RequestHead& request, const ResponseHead& response) noexcept {
  if (!request.expect_continue || request.chunked || request.content_length.value_or(0) > 0) {
    return false;
  }
  if (request.headers.find("x-ms-version") != nullptr) return false;
  const auto is_of_aws = [](const auto& header) {
    return header.first.starts_with("x-amz") || header.first.starts_with("amz-sdk-");
  };
  return std::ranges::any_of(response.headers.all(), is_of_aws) ||
         std::ranges::any_of(request.headers.all(), is_of_aws);
}

class HangUpAwaiter final : public async::IoAwaiter {
 public:
  HangUpAwaiter(int fd, Deadline deadline) noexcept : IoAwaiter(deadline), fd_(fd) {}

 private:
  void start(ring::Ring& ring) noexcept override { ring.poll(*this, fd_, POLLRDHUP); }
  int fd_;
};

}  // namespace

RequestExchange::RequestExchange(Shard& shard, Channel& channel, const RequestHead& head,
                                 const std::string& request_id, std::string& scratch)
    : shard_(shard),
      channel_(channel),
      head_(head),
      request_id_(request_id),
      scratch_(scratch),
      body_(channel, head, shard.common.limits) {}

bool RequestExchange::must_close() const noexcept {
  // A peer that waits for "100 Continue" may or may not send its body after the final response
  // (RFC 9110 section 10.1.1), so what follows on this connection could not be understood.
  return !head_.keep_alive || shard_.stopping || interrupted_ || channel_.broken ||
         body_.failed() || body_.peer_waits() || body_.left().value_or(0) > kDrainBytesMax ||
         (head_.chunked && !body_.done() && !has_last_chunk(channel_));
}

void RequestExchange::begin(const ResponseHead& head, std::optional<uint64_t> length,
                            bool chunked) {
  shard_.thread.check();
  CHECK(!responded_, "an exchange is answered once");
  responded_ = true;
  status_ = head.status;
  closing_ = must_close() || (streaming_ && !chunked);
  body_.forbid_continue();
  ConnectionHeader header = ConnectionHeader::kNone;
  if (closing_) {
    header = ConnectionHeader::kClose;
  } else if (head_.minor_version == 0) {
    header = ConnectionHeader::kKeepAlive;
  }
  write_response_head(head, length, header, shard_.date.now(), scratch_, chunked);
  if (continues_empty_body(head_, head)) scratch_.insert(0, "HTTP/1.1 100 Continue\r\n\r\n");
}

void RequestExchange::undo_begin() noexcept {
  responded_ = false;
  status_ = 0;
}

Error RequestExchange::break_off(Error error) noexcept {
  if (sent_any_) {
    channel_.broken = true;
  } else {
    undo_begin();
  }
  return error;
}

async::Task<Status> RequestExchange::send(Bytes first, Bytes second) {
  sent_any_ = true;
  return channel_.send(first, second, shard_.common.limits.body_timeout);
}

async::Task<Status> RequestExchange::respond(ResponseHead head, std::string body) {
  const bool has_body = status_has_body(head.status);
  // haproxy keeps the client's connection in spite of our "Connection: close", and takes the next
  // request for the body that was never asked for. It does end it after a response without a
  // length.
  const bool ends_by_closing = body_.peer_waits() && head_.expect_in_lower_case;
  begin(head, has_body && !ends_by_closing ? std::optional<uint64_t>(body.size()) : std::nullopt);
  const bool sends_body = has_body && head_.method != "HEAD";
  Status sent = co_await send(as_bytes(scratch_), sends_body ? as_bytes(body) : Bytes());
  co_return sent;
}

async::Task<Status> RequestExchange::respond_head(ResponseHead head, uint64_t length) {
  CHECK(length == 0 || head_.method == "HEAD" || !status_has_body(head.status),
        "a length without a body is for HEAD only");
  // A 304 may tell the length that a 200 would have had; a 204 has none (RFC 9110 section 8.6).
  begin(head, head.status == 204 ? std::nullopt : std::optional<uint64_t>(length));
  Status sent = co_await send(as_bytes(scratch_), Bytes());
  co_return sent;
}

// Data that is sent with the head, or encrypted, must be in memory.
async::Task<Result<async::PieceToSend>> RequestExchange::next_piece(async::ByteSource& body,
                                                                    bool with_head) {
  if (!with_head && !channel_.encryption) {
    Result<async::PieceToSend> piece = co_await body.next_to_send();
    co_return piece;
  }
  CO_TRY_ASSIGN(const Bytes piece, co_await body.next());
  co_return async::PieceToSend{.bytes = piece};
}

async::Task<Status> RequestExchange::respond_stream(ResponseHead head, uint64_t length,
                                                    async::ByteSource& body) {
  CHECK(length == 0 || status_has_body(head.status), "a streamed body of a status without one");
  begin(head, status_has_body(head.status) ? std::optional<uint64_t>(length) : std::nullopt);
  Bytes unsent_head = as_bytes(scratch_);
  if (length == 0 || head_.method == "HEAD") {
    Status sent = co_await send(unsent_head, Bytes());
    co_return sent;
  }
  uint64_t left = length;
  while (left > 0) {
    Result<async::PieceToSend> piece = co_await next_piece(body, !unsent_head.empty());
    if (!piece.ok()) co_return break_off(std::move(piece).error());
    if (piece->size() == 0 || piece->size() > left) {
      co_return break_off(
          Error(Code::kInternal, "a response's source gave another length than was announced"));
    }
    left -= piece->size();
    Status sent;
    if (piece->pages != nullptr) {
      sent = co_await channel_.send_pages(*piece->pages, piece->page_bytes,
                                          shard_.common.limits.body_timeout);
    } else if (left > 0 || body.ended()) {
      sent = co_await send(std::exchange(unsent_head, Bytes()), piece->bytes);
    } else {
      sent = co_await send_last(unsent_head, piece->bytes, body);
    }
    if (!sent.ok()) co_return sent;
  }
  co_return Status();
}

// The end of the body leaves only after its source has confirmed it: a source that finds its
// checksum wrong at the end must not have delivered a whole body.
async::Task<Status> RequestExchange::send_last(Bytes head, Bytes piece, async::ByteSource& body) {
  shard_.thread.check();
  const size_t held_bytes = std::min(piece.size(), kHeldBytesMax);
  const Bytes front = piece.first(piece.size() - held_bytes);
  if (!front.empty()) CO_TRY(co_await send(std::exchange(head, Bytes()), front));
  std::unique_ptr<std::byte[]> held = shard_.blocks.take_always();
  std::memcpy(held.get(), piece.data() + front.size(), held_bytes);
  Result<Bytes> end = co_await body.next();
  Status sent;
  if (!end.ok()) {
    sent = break_off(std::move(end).error());
  } else if (!end->empty()) {
    sent = break_off(
        Error(Code::kInternal, "a response's source gave another length than was announced"));
  } else {
    sent = co_await send(head, Bytes(held.get(), held_bytes));
  }
  shard_.blocks.give(std::move(held));
  co_return sent;
}

// HTTP/1.0 has no chunks: there the end of the connection is the end of the body.
async::Task<Status> RequestExchange::begin_stream(ResponseHead head) {
  CHECK(status_has_body(head.status), "a streamed body of a status without one");
  streaming_ = true;
  begin(head, std::nullopt, head_.minor_version > 0);
  Status sent = co_await send(as_bytes(scratch_), Bytes());
  co_return sent;
}

async::Task<Status> RequestExchange::send_piece(Bytes piece) {
  CHECK(streaming_, "a piece belongs to a stream that was begun");
  if (piece.empty() || head_.method == "HEAD") co_return Status();
  scratch_.clear();
  if (head_.minor_version > 0) {
    scratch_ = fmt::format("{}{:x}\r\n", before_next_chunk_, piece.size());
    before_next_chunk_ = "\r\n";
  }
  Status sent = co_await send(as_bytes(scratch_), piece);
  co_return sent;
}

async::Task<Status> RequestExchange::end_stream() {
  CHECK(streaming_, "only a stream that was begun has an end");
  streaming_ = false;
  if (head_.method == "HEAD" || head_.minor_version == 0) co_return Status();
  scratch_ = fmt::format("{}0\r\n\r\n", before_next_chunk_);
  Status sent = co_await send(as_bytes(scratch_), Bytes());
  co_return sent;
}

async::Task<bool> RequestExchange::pause(Duration length, bool for_peer) {
  shard_.thread.check();
  if (shard_.stopping || interrupted_) co_return false;
  async::SleepAwaiter timer(Deadline::after(length));
  HangUpAwaiter hang_up(channel_.socket.fd(), Deadline::after(length));
  const auto entry = shard_.pauses.emplace(this, &timer);
  bool elapsed = true;
  if (for_peer) {
    entry->second = &hang_up;
    const Result<size_t> events = co_await hang_up;
    // A short wait can be cancelled before the ring has looked at the socket.
    pollfd peer{.fd = channel_.socket.fd(), .events = POLLRDHUP, .revents = 0};
    elapsed = !events.ok() && events.error().code == Code::kTimeout && poll(&peer, 1, 0) <= 0;
  } else {
    co_await timer;
  }
  shard_.pauses.erase(entry);
  co_return elapsed && !shard_.stopping && !interrupted_;
}

void RequestExchange::wake() noexcept {
  shard_.thread.check();
  for (auto [entry, end] = shard_.pauses.equal_range(this); entry != end; ++entry) {
    shard_.loop.set_timer(*entry->second, Deadline::after(Duration(0)));
  }
}

void RequestExchange::interrupt() noexcept {
  interrupted_ = true;
  body_.note_interrupt();
  wake();
  (void)shutdown(channel_.socket.fd(), SHUT_RD);  // fails only if the peer is gone already
}

void RequestExchange::reset() noexcept {
  const ::linger at_once{.l_onoff = 1, .l_linger = 0};
  (void)setsockopt(channel_.socket.fd(), SOL_SOCKET, SO_LINGER, &at_once, sizeof(at_once));
  channel_.broken = true;
  responded_ = true;
}

void RequestExchange::disconnect() noexcept {
  reset();
  (void)shutdown(channel_.socket.fd(), SHUT_RDWR);  // fails only if the peer is gone already
}

async::Task<bool> RequestExchange::finish() {
  body_.release();
  if (streaming_) channel_.broken = true;
  if (closing_ || channel_.broken || body_.failed()) co_return false;
  uint64_t drained = 0;
  body_.set_timeout(kDrainPieceTimeout);
  while (!body_.done()) {
    if (drained > kDrainBytesMax) co_return false;
    Result<Bytes> piece = co_await body_.next();
    if (!piece.ok()) co_return false;
    drained += piece->size();
  }
  body_.release();
  co_return true;
}

}  // namespace strata::http
