// Sends and receives lines on a stream socket.
#include "strata/fault_test/runner_link.h"

#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <utility>

#include "common/base/codec/json_reader.h"

namespace strata::app {

Status RunnerLink::send(const std::string& message) {
  const std::string line = message + "\n";
  for (std::string_view left = line; !left.empty();) {
    const ssize_t sent = ::send(socket_.get(), left.data(), left.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno != EINTR) return errno_error(errno, "a job has ended unexpectedly");
    if (sent > 0) left.remove_prefix(static_cast<size_t>(sent));
  }
  return {};
}

// The peer sends its next message only after ours, so a line ends where a read does.
Result<std::optional<std::string>> RunnerLink::receive() {
  std::array<char, 16384> piece{};
  while (!received_.ends_with('\n')) {
    const ssize_t count = recv(socket_.get(), piece.data(), piece.size(), MSG_DONTWAIT);
    if (count < 0 && (errno == EAGAIN || errno == EINTR)) return std::optional<std::string>();
    if (count <= 0) return Error(Code::kClosed, "a job has ended unexpectedly");
    received_.append(piece.data(), static_cast<size_t>(count));
    if (received_.size() > codec::kOwnJson.bytes_max) {
      return Error(Code::kTooLarge, "a job's result is too large");
    }
  }
  return std::optional(std::exchange(received_, {}));
}

}  // namespace strata::app
