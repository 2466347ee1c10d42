// RequestBody: streams a request's body from its connection, removing the transfer encoding.
//
// Thread rule: the connection's loop.
#pragma once

#include <cstdint>
#include <optional>

#include "common/net/http/channel.h"
#include "common/net/http/chunked_body.h"
#include "common/net/http/message.h"
#include "common/net/http/server.h"
#include "common/runtime/async/byte_source.h"

namespace strata::http {

class RequestBody final : public async::ByteSource {
 public:
  // The arguments outlive the body.
  RequestBody(Channel& channel, const RequestHead& head, const ServerLimits& limits) noexcept;

  [[nodiscard]] async::Task<Result<Bytes>> next() override { return next_piece(nullptr); }
  [[nodiscard]] async::Task<Result<Bytes>> next_into(async::BufferProvider& provider) override {
    return next_piece(&provider);
  }

  // Suppresses "100 Continue" once the response has begun.
  void forbid_continue() noexcept { continue_allowed_ = false; }
  // The server is about to end the body, so the peer is not to blame for what is missing.
  void note_interrupt() noexcept { interrupted_ = true; }
  // Whether the peer waits for a "100 Continue" that was not sent: it may never send the body.
  [[nodiscard]] bool peer_waits() const noexcept { return continue_pending_ && !done_; }
  [[nodiscard]] bool done() const noexcept { return done_; }
  [[nodiscard]] bool failed() const noexcept { return failed_; }
  // Bytes that the handler has not pulled, if the head said how many there are.
  [[nodiscard]] std::optional<uint64_t> left() const noexcept;
  void set_timeout(Duration timeout) noexcept { timeout_ = timeout; }
  // Invalidates the last piece returned.
  void release() noexcept;

 private:
  // When the next receive must have ended.
  [[nodiscard]] Deadline receive_deadline(SteadyTime now) const noexcept;
  // provider: supplies a buffer for the piece; may be null.
  [[nodiscard]] async::Task<Result<Bytes>> next_piece(async::BufferProvider* provider);
  // Receives into the channel's buffer, or into the provider's and then returns that piece.
  [[nodiscard]] async::Task<Result<Bytes>> receive(async::BufferProvider* provider);
  [[nodiscard]] async::Task<Status> send_continue();
  [[nodiscard]] async::Task<Result<Bytes>> next_of_length(async::BufferProvider* provider);
  [[nodiscard]] async::Task<Result<Bytes>> next_of_chunks();

  Channel& channel_;
  const ServerLimits& limits_;
  Duration timeout_;
  Duration waited_{};          // total time spent waiting for the peer
  uint64_t waited_bytes_ = 0;  // received during those waits
  bool chunked_;
  uint64_t left_;  // without chunks: bytes not yet given out
  ChunkedDecoder decoder_;
  size_t given_ = 0;  // buffered bytes that the last returned piece refers to
  bool continue_pending_;
  bool continue_allowed_ = true;
  bool interrupted_ = false;
  bool done_;
  bool failed_ = false;
};

}  // namespace strata::http
