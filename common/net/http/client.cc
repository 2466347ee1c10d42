// Sends a request and reads its response under one deadline.
#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <string>
#include <utility>

#include "common/base/parse.h"
#include "common/net/http/beast_parser.h"
#include "common/net/http/client.h"
#include "common/net/http/server.h"
#include "common/net/http/syntax.h"

namespace strata::http {
namespace {

constexpr size_t kResponseHeadMax = 32 * kKiB;
constexpr size_t kReceiveBytes = 64 * kKiB;

// A blocking socket of which every wait ends at one deadline.
class BlockingSocket {
 public:
  BlockingSocket(UniqueFd socket, Deadline deadline)
      : socket_(std::move(socket)), deadline_(deadline) {}

  [[nodiscard]] Status send_all(std::string_view text) {
    while (!text.empty()) {
      TRY(wait(POLLOUT));
      const ssize_t sent =
          ::send(socket_.get(), text.data(), text.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
      if (sent < 0 && (errno == EAGAIN || errno == EINTR)) continue;
      if (sent < 0) return errno_error(errno, "cannot send the request");
      text.remove_prefix(static_cast<size_t>(sent));
    }
    return {};
  }

  // Appends what has come; false at the end of the stream.
  [[nodiscard]] Result<bool> receive(std::string& into) {
    std::array<char, kReceiveBytes> piece;  // NOLINT: filled by recv
    for (;;) {
      TRY(wait(POLLIN));
      const ssize_t got = ::recv(socket_.get(), piece.data(), piece.size(), MSG_DONTWAIT);
      if (got < 0 && (errno == EAGAIN || errno == EINTR)) continue;
      if (got < 0) return errno_error(errno, "cannot receive the answer");
      into.append(piece.data(), static_cast<size_t>(got));
      return got > 0;
    }
  }

 private:
  [[nodiscard]] Status wait(short events) {
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(
        deadline_.when() - std::chrono::steady_clock::now());
    pollfd entry{socket_.get(), events, 0};
    const int ready = ::poll(&entry, 1, static_cast<int>(std::max<int64_t>(left.count(), 0)));
    if (ready < 0 && errno != EINTR) return errno_error(errno, "poll");
    if (ready == 0) return Error(Code::kTimeout, "the server did not answer in time");
    return {};
  }

  UniqueFd socket_;
  Deadline deadline_;
};

// Receives one response.
class ResponseReader final : public BeastParser<false> {
 public:
  explicit ResponseReader(const ClientCall& call) : bytes_max_(call.response_bytes_max) {
    skip(call.method == "HEAD");
  }

  // received: the bytes not yet parsed, before and afterwards.
  [[nodiscard]] Result<ClientResponse> read(BlockingSocket& line, std::string& received) {
    while (!is_done()) {
      ErrorCode error = boost::beast::http::error::need_more;
      if (!received.empty()) {
        error.clear();
        received.erase(0, feed(received, error));
      }
      const uint64_t announced = is_header_done() && !is_done() ? content_length().value_or(0) : 0;
      if (std::max<uint64_t>(announced, response_.body.size()) > bytes_max_) {
        return Error(Code::kTooLarge, "the server's answer is too large");
      }
      if (!error) continue;
      if (error != boost::beast::http::error::need_more) {
        return Error(Code::kInternal, "the server's answer is not HTTP: " + error.message());
      }
      if (received.size() > kResponseHeadMax) {
        return Error(Code::kTooLarge, "the head of the server's answer is too long");
      }
      TRY_ASSIGN(const bool more, line.receive(received));
      if (more) continue;
      if (is_header_done() && need_eof()) break;
      return Error(Code::kClosed, is_header_done()
                                      ? "the server closed the connection within its answer"
                                      : "the server closed the connection without an answer");
    }
    return std::move(response_);
  }

 private:
  void on_response_impl(int status, Text /*reason*/, int /*version*/,
                        ErrorCode& /*error*/) override {
    response_.status = status;
  }
  void on_field_impl(Field field, Text /*name*/, Text value, ErrorCode& error) override {
    if (field == Field::transfer_encoding && !ascii_iequals(to_std(value), "chunked")) {
      error = boost::beast::http::error::bad_transfer_encoding;
    }
  }
  size_t on_body_impl(Text body, ErrorCode& /*error*/) override {
    response_.body += to_std(body);
    return body.size();
  }
  size_t on_chunk_body_impl(uint64_t /*left*/, Text body, ErrorCode& error) override {
    return on_body_impl(body, error);
  }

  const size_t bytes_max_;
  ClientResponse response_;
};

}  // namespace

Result<ClientResponse> call_over(UniqueFd socket, const ClientCall& call) {
  if (!syntax::is_token(call.method) || !syntax::is_target(call.target)) {
    return Error(Code::kInvalidArgument, "the method or target of a request is malformed");
  }
  BlockingSocket line(std::move(socket), call.deadline);
  std::string request = fmt::format("{} {} HTTP/1.1\r\n", call.method, call.target);
  for (const auto& [name, value] : call.headers) {
    if (!syntax::is_token(name) || !syntax::is_header_value(value)) {
      return Error(Code::kInvalidArgument, "a field of a request is malformed");
    }
    request += fmt::format("{}: {}\r\n", name, value);
  }
  request += fmt::format("Content-Length: {}\r\nConnection: close\r\n\r\n", call.body.size());
  request += as_text(call.body);
  const Status sent = line.send_all(request);
  // A server that refuses early may close before it has read everything: its response counts.
  if (!sent.ok() && sent.error().code != Code::kClosed) return sent.error();
  std::string received;
  for (;;) {
    TRY_ASSIGN(ClientResponse response, ResponseReader(call).read(line, received));
    if (response.status >= 200) return response;  // not "100 Continue"
  }
}

Result<ClientResponse> request_over_unix(const std::string& socket_path, std::string_view method,
                                         std::string_view target, std::string_view body,
                                         std::chrono::seconds timeout) {
  TRY_ASSIGN(UniqueFd socket, async::connect_unix(socket_path));
  return call_over(std::move(socket), {.method = method,
                                       .target = target,
                                       .headers = {{"Host", "localhost"}},
                                       .body = as_bytes(body),
                                       .deadline = Deadline::after(timeout)});
}

}  // namespace strata::http
