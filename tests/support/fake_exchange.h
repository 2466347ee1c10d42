// One HTTP exchange without a connection.
#pragma once

#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "common/base/parse.h"
#include "common/net/http/server.h"

namespace strata::testing {

class FakeExchange final : public http::Exchange {
 public:
  // peer: address and port.
  FakeExchange(http::RequestHead head, std::string body, size_t piece_bytes,
               const std::string& peer = "127.0.0.1:40000")
      : head_(std::move(head)), text_(std::move(body)), body_(as_bytes(text_), piece_bytes) {
    if (head_.client.empty()) head_.client = parse_host_port(peer).value().host;
  }

  [[nodiscard]] const http::RequestHead& request() const noexcept override { return head_; }
  [[nodiscard]] const std::string& request_id() const noexcept override { return id_; }
  [[nodiscard]] async::ByteSource& body() noexcept override { return body_; }
  [[nodiscard]] async::Task<Status> respond(http::ResponseHead head, std::string body) override {
    answer = std::move(head);
    sent = std::move(body);
    co_return Status();
  }
  [[nodiscard]] async::Task<Status> respond_head(http::ResponseHead head,
                                                 uint64_t length) override {
    answer = std::move(head);
    announced = length;
    co_return Status();
  }
  [[nodiscard]] async::Task<Status> respond_stream(http::ResponseHead head, uint64_t length,
                                                   async::ByteSource& body) override {
    if (head_.method == "HEAD") {
      answer = std::move(head);
      announced = length;
      co_return Status();
    }
    Result<std::string> bytes = co_await http::read_all(body, length);
    if (!bytes.ok()) co_return std::move(bytes).error();
    EXPECT_EQ(bytes->size(), length);
    answer = std::move(head);
    sent = std::move(*bytes);
    co_return Status();
  }
  [[nodiscard]] async::Task<Status> begin_stream(http::ResponseHead head) override {
    answer = std::move(head);
    co_return Status();
  }
  [[nodiscard]] async::Task<Status> send_piece(Bytes piece) override {
    sent += as_text(piece);
    co_return Status();
  }
  [[nodiscard]] async::Task<Status> end_stream() override { co_return Status(); }
  [[nodiscard]] async::Task<bool> pause(Duration length, bool /*for_peer*/) override {
    paused += length;
    co_return true;
  }
  void reset() noexcept override { was_reset = true; }
  [[nodiscard]] bool responded() const noexcept override { return answer.has_value() || was_reset; }
  [[nodiscard]] http::Summary& summary() noexcept override { return summary_; }

  std::optional<http::ResponseHead> answer;
  std::string sent;
  uint64_t announced = 0;
  Duration paused{};  // in all; no time passes
  bool was_reset = false;

 private:
  http::RequestHead head_;
  std::string text_;
  async::MemorySource body_;
  http::Summary summary_;
  std::string id_ = "0123456789ABCDEF";
};

}  // namespace strata::testing
