// Channel: the vhost-user control socket of one front end. It receives whole messages with their
// file descriptors, and sends replies. It never blocks: a partial message is continued later.
//
// Descriptors arrive with the header; unclaimed ones are closed with the message.
// Thread rule: its session's thread.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "blockdev/export/vhost_user/protocol.h"
#include "common/base/bytes.h"
#include "common/base/unique_fd.h"

namespace strata::vhost_user {

// A received message, valid until the next receive().
struct Incoming {
  MessageHeader header;
  Bytes payload;
  std::vector<UniqueFd> fds;
};

class Channel {
 public:
  enum class State : uint8_t { kMessage, kNothing, kClosed };

  // socket: a connected stream socket, owned by somebody else.
  explicit Channel(int socket) noexcept : socket_(socket) {}

  // kClosed: the stream ended or lost its framing. problem() says why; it is empty at a clean EOF.
  [[nodiscard]] State receive(Incoming& out);
  [[nodiscard]] std::string_view problem() const noexcept { return problem_; }

  // A reply to the message of that header. fd: sent along, or -1. False if it cannot be sent now: a
  // front end that does not read its replies is not served.
  [[nodiscard]] bool reply(const MessageHeader& to, Bytes payload, int fd = -1) noexcept;

 private:
  [[nodiscard]] State read_header();
  [[nodiscard]] bool take_fds(const void* message);

  const int socket_;
  MessageHeader header_;
  size_t header_bytes_ = 0;
  std::array<std::byte, kPayloadBytesMax> payload_{};
  size_t payload_bytes_ = 0;
  std::vector<UniqueFd> fds_;
  std::string_view problem_;
};

// Sends a back-end message on the socket from SET_BACKEND_REQ_FD, without waiting for a reply.
[[nodiscard]] bool send_backend_message(int socket, uint32_t request) noexcept;

}  // namespace strata::vhost_user
