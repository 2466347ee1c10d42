// RequestExchange: implements Exchange for one request on an HTTP/1.1 connection.
//
// Thread rule: the connection's loop.
#pragma once

#include <memory>
#include <string>

#include "common/net/http/on_socket.h"
#include "common/net/http/request_body.h"
#include "common/net/http/server.h"
#include "common/net/http/shard.h"

namespace strata::http {

class RequestExchange final : public Exchange, public OnSocket {
 public:
  // Everything outlives the exchange. `scratch` holds the response's head while it is sent.
  RequestExchange(Shard& shard, Channel& channel, const RequestHead& head,
                  const std::string& request_id, std::string& scratch);

  [[nodiscard]] const RequestHead& request() const noexcept override { return head_; }
  [[nodiscard]] const std::string& request_id() const noexcept override { return request_id_; }
  [[nodiscard]] async::ByteSource& body() noexcept override { return body_; }
  [[nodiscard]] async::Task<Status> respond(ResponseHead head, std::string body) override;
  [[nodiscard]] async::Task<Status> respond_head(ResponseHead head, uint64_t length) override;
  [[nodiscard]] async::Task<Status> respond_stream(ResponseHead head, uint64_t length,
                                                   async::ByteSource& body) override;
  [[nodiscard]] async::Task<Status> begin_stream(ResponseHead head) override;
  [[nodiscard]] async::Task<Status> send_piece(Bytes piece) override;
  [[nodiscard]] async::Task<Status> end_stream() override;
  [[nodiscard]] async::Task<bool> pause(Duration length, bool for_peer) override;
  void wake() noexcept override;
  void interrupt() noexcept override;
  void reset() noexcept override;
  void disconnect() noexcept override;
  [[nodiscard]] int descriptor() const noexcept override { return channel_.socket.fd(); }
  [[nodiscard]] bool responded() const noexcept override { return responded_; }
  [[nodiscard]] Summary& summary() noexcept override { return summary_; }

  // Called after the handler returns. Drains a short unread body, and returns whether the
  // connection can be reused.
  [[nodiscard]] async::Task<bool> finish();

  [[nodiscard]] int status() const noexcept { return status_; }

 private:
  // Decides whether the connection stays open and writes the head into scratch_.
  void begin(const ResponseHead& head, std::optional<uint64_t> length, bool chunked = false);
  // Undoes a begin() that has sent nothing, so that the handler can send another response.
  void undo_begin() noexcept;
  [[nodiscard]] async::Task<Status> send(Bytes first, Bytes second);
  [[nodiscard]] async::Task<Result<async::PieceToSend>> next_piece(async::ByteSource& body,
                                                                   bool with_head);
  [[nodiscard]] async::Task<Status> send_last(Bytes head, Bytes piece, async::ByteSource& body);
  [[nodiscard]] Error break_off(Error error) noexcept;
  [[nodiscard]] bool must_close() const noexcept REQUIRES(shard_.thread);

  Shard& shard_;
  Channel& channel_;
  const RequestHead& head_;
  const std::string& request_id_;
  std::string& scratch_;
  RequestBody body_;
  Summary summary_;
  int status_ = 0;
  bool responded_ = false;
  bool interrupted_ = false;
  bool sent_any_ = false;   // of the final response
  bool closing_ = false;    // "Connection: close" was sent, or the connection is unusable
  bool streaming_ = false;  // between begin_stream() and end_stream()
  std::string_view before_next_chunk_;
};

}  // namespace strata::http
