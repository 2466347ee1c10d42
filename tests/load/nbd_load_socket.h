// nbd_load's socket, and the handshake on it (doc/proto.md of NetworkBlockDevice/nbd).
#pragma once

#include <poll.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <span>
#include <string>
#include <string_view>
#include <system_error>

#include "tests/load/nbd_load_job.h"

namespace strata::load {

inline void require(bool succeeded, std::string_view what) {
  if (succeeded) return;
  const std::string reason = std::generic_category().message(errno);
  fail(std::string(what) + ": " + reason);
}

inline std::string big_endian(uint64_t value, size_t bytes) {
  std::string out(bytes, '\0');
  for (; bytes > 0; value >>= 8) out[--bytes] = static_cast<char>(value);
  return out;
}

inline uint64_t number_at(std::string_view data, size_t offset, size_t bytes) {
  uint64_t value = 0;
  for (const char byte : data.substr(offset, bytes))
    value = value << 8 | static_cast<uint8_t>(byte);
  return value;
}

// A Unix socket. Any error, and any wait longer than the timeout, ends the program.
class Socket {
 public:
  Socket(const std::string& path, int timeout_ms)
      : fd_(::socket(AF_UNIX, SOCK_STREAM, 0)), timeout_ms_(timeout_ms) {
    require(fd_ >= 0, "socket");
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    if (path.empty() || path.size() >= sizeof address.sun_path) {
      fail("the socket's path is empty or too long: " + path);
    }
    path.copy(address.sun_path, path.size());
    // This bounds connect(), which waits while the server's backlog is full.
    const timeval limit{.tv_sec = timeout_ms / 1000, .tv_usec = timeout_ms % 1000 * 1000L};
    require(::setsockopt(fd_, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit) == 0, "setsockopt");
    require(::connect(fd_, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0, path);
  }
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;
  ~Socket() { ::close(fd_); }

  void wait(short events) const {
    pollfd wanted{.fd = fd_, .events = events, .revents = 0};
    const int ready = ::poll(&wanted, 1, timeout_ms_);
    require(ready >= 0, "poll");
    if (ready == 0) fail("the server did not respond for " + std::to_string(timeout_ms_) + " ms");
  }

  // These two move what they can without waiting and shorten `rest` by it. True if none is left.
  bool send_some(std::span<char>& rest) const {
    return advance(rest, ::send(fd_, rest.data(), rest.size(), MSG_DONTWAIT | MSG_NOSIGNAL));
  }
  bool receive_some(std::span<char>& rest) const {
    return advance(rest, ::recv(fd_, rest.data(), rest.size(), MSG_DONTWAIT));
  }

  void send_all(std::string data) const {
    for (std::span<char> rest = data; !send_some(rest);) wait(POLLOUT);
  }

  [[nodiscard]] std::string receive_all(size_t bytes) const {
    std::string data(bytes, '\0');
    for (std::span<char> rest = data; bytes > 0 && !receive_some(rest);) wait(POLLIN);
    return data;
  }

 private:
  static bool advance(std::span<char>& rest, ssize_t moved) {
    if (moved < 0 && errno == EAGAIN) return false;
    require(moved >= 0, "the connection broke");
    if (moved == 0) fail("the server closed the connection");
    rest = rest.subspan(moved);
    return rest.empty();
  }

  int fd_;
  int timeout_ms_;
};

// Opens an export, with simple replies. Gives its size in bytes.
inline uint64_t open_export(const Socket& socket, const std::string& name) {
  constexpr uint64_t kFixedNewstyle = 1, kOptionGo = 7, kOptionReplyMagic = 0x3e889045565a9;
  constexpr uint64_t kAck = 1, kInfo = 3, kError = 1U << 31, kInfoExport = 0;
  constexpr size_t kRepliesMax = 16, kBodyBytesMax = 8192;
  if (!socket.receive_all(18).starts_with("NBDMAGICIHAVEOPT")) fail("not a newstyle NBD server");
  const std::string asked = big_endian(name.size(), 4) + name + big_endian(0, 2);
  socket.send_all(big_endian(kFixedNewstyle, 4) + "IHAVEOPT" + big_endian(kOptionGo, 4) +
                  big_endian(asked.size(), 4) + asked);
  uint64_t size_bytes = 0;
  for (size_t replies = 0; replies < kRepliesMax; ++replies) {
    const std::string head = socket.receive_all(20);
    const uint64_t type = number_at(head, 12, 4), length = number_at(head, 16, 4);
    if (number_at(head, 0, 8) != kOptionReplyMagic || length > kBodyBytesMax) break;
    const std::string body = socket.receive_all(length);
    if ((type & kError) != 0) fail("the server refused the export: " + body);
    if (type == kAck) return size_bytes;
    if (type == kInfo && length == 12 && number_at(body, 0, 2) == kInfoExport) {
      size_bytes = number_at(body, 2, 8);
    }
  }
  fail("the server's handshake is malformed");
}

}  // namespace strata::load
