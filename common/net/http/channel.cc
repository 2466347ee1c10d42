// Socket I/O and the TLS handshake, encryption and shutdown of a connection.
#include "common/net/http/channel.h"

#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

namespace strata::http {
namespace {

// Marks the channel as waiting for the peer while in scope.
class PeerWait {
 public:
  explicit PeerWait(Channel& channel) noexcept : channel_(channel) {
    channel.waits_since = std::chrono::steady_clock::now();
  }
  ~PeerWait() { channel_.waits_since = {}; }
  PeerWait(const PeerWait&) = delete;
  PeerWait& operator=(const PeerWait&) = delete;

 private:
  Channel& channel_;
};

// Receives into a large buffer, which is shrunk while waiting for data.
async::Task<Result<size_t>> receive_large(async::Socket& socket, ReadBuffer& into,
                                          Deadline deadline) {
  for (;;) {
    into.widen();
    std::optional<Result<size_t>> got = socket.receive_now(into.space());
    if (got) co_return std::move(*got);
    into.shrink();
    CO_TRY(co_await socket.readable(deadline));
  }
}

}  // namespace

async::Task<Status> Channel::flush(Deadline deadline) {
  tls::Session& session = encryption->session;
  const Bytes waiting = session.output();
  if (waiting.empty()) co_return Status();
  Status status = co_await socket.send_all(waiting, {}, deadline);
  if (!status.ok()) {
    broken = true;
    co_return status;
  }
  session.consume(waiting.size());
  co_return Status();
}

async::Task<Result<size_t>> Channel::receive_encrypted(Deadline deadline) {
  ReadBuffer& from_peer = encryption->received;
  Result<size_t> got = size_t{0};
  if (encryption->in_bulk) {
    got = co_await receive_large(socket, from_peer, deadline);
  } else {
    from_peer.reserve(ReadBuffer::kIdleBytes);
    const MutableBytes space = from_peer.space();
    CHECK(!space.empty(), "a session leaves nothing unread that it has room for");
    got = co_await socket.receive(space, deadline);
  }
  if (!got.ok()) co_return got;
  from_peer.commit(*got);
  encryption->in_bulk = from_peer.space().empty();
  co_return got;
}

async::Task<Status> Channel::begin_tls(std::shared_ptr<const tls::Context> context,
                                       Deadline deadline) {
  encryption = std::make_unique<Encryption>(std::move(context), pool);
  tls::Session& session = encryption->session;
  for (;;) {
    Bytes input = encryption->received.bytes();
    const size_t before = input.size();
    Status status = session.handshake(input);
    encryption->received.consume(before - input.size());
    if (!status.ok() && status.error().reason == tls::kReasonNotTls) {
      const Bytes plaintext = encryption->received.bytes();
      buffer.reserve(plaintext.size());
      std::ranges::copy(plaintext, buffer.space().begin());
      buffer.commit(plaintext.size());
      encryption.reset();
      co_return status;
    }
    // Also after a failure: an alert tells the peer what is wrong.
    Status flushed = co_await flush(deadline);
    if (!status.ok()) {
      broken = true;
      co_return status;
    }
    if (!flushed.ok()) co_return flushed;
    if (session.established()) co_return Status();
    Result<size_t> got = co_await receive_encrypted(deadline);
    if (!got.ok() || *got == 0) {
      broken = true;
      if (!got.ok()) co_return std::move(got).error();
      co_return Error(Code::kClosed, "the peer left within the TLS handshake");
    }
  }
}

async::Task<Status> Channel::send(Bytes first, Bytes second, Duration timeout) {
  const PeerWait wait(*this);
  const uint64_t bytes = first.size() + second.size();
  Status status;
  if (encryption) {
    status = co_await send_encrypted(first, second, timeout);
  } else {
    status = co_await socket.send_all(first, second, Deadline::after(timeout));
  }
  if (status.ok()) {
    sent += bytes;
  } else {
    broken = true;
  }
  co_return status;
}

async::Task<Status> Channel::send_pages(async::PagePipe& pages, size_t bytes, Duration timeout) {
  CHECK(!encryption, "pages are sent as they are");
  const PeerWait wait(*this);
  // Each deadline covers as many bytes as a buffered piece, so that slow clients are not cut off.
  constexpr size_t kBytesInTime = 256 * kKiB;
  while (bytes > 0) {
    const Deadline deadline = Deadline::after(timeout);
    const size_t left_by_deadline = bytes - std::min(bytes, kBytesInTime);
    while (bytes > left_by_deadline) {
      // All is offered at once: each call ends with a short packet, and wakes the client.
      Result<size_t> moved = co_await async::send_pages(socket, pages, bytes, deadline);
      if (!moved.ok()) {
        broken = true;
        co_return std::move(moved).error();
      }
      bytes -= *moved;
      sent += *moved;
    }
  }
  co_return Status();
}

async::Task<Status> Channel::send_encrypted(Bytes first, Bytes second, Duration timeout) {
  tls::Session& session = encryption->session;
  std::array<Bytes, 2> pieces = {first, second};
  for (Bytes& piece : pieces) {
    while (!piece.empty()) {
      CO_TRY_ASSIGN(const size_t taken, session.write(piece));
      piece = piece.subspan(taken);
      if (piece.empty()) break;
      CO_TRY(co_await flush(Deadline::after(timeout)));
    }
  }
  Status flushed = co_await flush(Deadline::after(timeout));
  co_return flushed;
}

async::Task<Result<size_t>> Channel::fill(Deadline deadline) {
  Result<size_t> got = size_t{0};
  if (encryption) {
    got = co_await fill_decrypted(deadline, false);
  } else {
    got = co_await socket.receive(buffer.space(), deadline);
  }
  count_received(got);
  co_return got;
}

async::Task<Result<size_t>> Channel::fill_external(ExternalBuffer wanted, Bytes& piece,
                                                   Deadline deadline) {
  const PeerWait wait(*this);
  while (!encryption) {
    const MutableBytes lent = wanted.provider->next_buffer();
    if (lent.empty()) break;
    // Receive only as much as stays in the CPU cache until all consumers have read it.
    const size_t bytes =
        std::min<uint64_t>({lent.size(), wanted.bytes_max, BlockPool::kBlockBytes});
    if (std::optional<Result<size_t>> got = socket.receive_now(lent.first(bytes))) {
      if (got->ok()) {
        received += **got;
        piece = lent.first(**got);
      }
      co_return std::move(*got);
    }
    CO_TRY(co_await socket.readable(deadline));
  }
  co_return co_await fill_large(deadline);
}

async::Task<Result<size_t>> Channel::fill_large(Deadline deadline) {
  const PeerWait wait(*this);
  Result<size_t> got = size_t{0};
  if (encryption) {
    got = co_await fill_decrypted(deadline, true);
  } else {
    got = co_await receive_large(socket, buffer, deadline);
  }
  count_received(got);
  co_return got;
}

void Channel::count_received(const Result<size_t>& got) noexcept {
  if (!got.ok()) return;
  buffer.commit(*got);
  received += *got;
}

async::Task<Result<size_t>> Channel::fill_decrypted(Deadline deadline, bool large) {
  tls::Session& session = encryption->session;
  for (;;) {
    if (large) {
      buffer.widen();
    } else {
      buffer.reserve(ReadBuffer::kIdleBytes);
    }
    Bytes input = encryption->received.bytes();
    const size_t before = input.size();
    Result<size_t> got = session.read(input, buffer.space());
    encryption->received.consume(before - input.size());
    // An alert for a bad record, or the response to a key update.
    Status flushed = co_await flush(deadline);
    if (!got.ok()) {
      broken = true;
      co_return Error(Code::kClosed, std::move(got).error().message);
    }
    if (*got > 0) co_return got;
    if (session.ended()) co_return size_t{0};
    if (!flushed.ok()) co_return std::move(flushed).error();
    // The peer closed without close_notify. The message framing decides whether that is an error.
    if (large) buffer.shrink();
    Result<size_t> arrived = co_await receive_encrypted(deadline);
    if (!arrived.ok() || *arrived == 0) co_return arrived;
  }
}

async::Task<bool> Channel::end_sending(Deadline deadline) {
  if (encryption && encryption->session.established()) {
    encryption->session.close();
    Status flushed = co_await flush(deadline);
    if (!flushed.ok()) co_return false;
  }
  co_return ::shutdown(socket.fd(), SHUT_WR) == 0;
}

void Channel::shrink() {
  buffer.shrink();
  if (!encryption) return;
  encryption->received.shrink();
  encryption->session.shrink();
}

}  // namespace strata::http
