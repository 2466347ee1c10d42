// RunnerLink: one end of the socket between the coordinator and a runner. Each message is a line of
// JSON: a RunRequest one way, and its RunResult the other.
#pragma once

#include <optional>
#include <string>

#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::app {

class RunnerLink {
 public:
  explicit RunnerLink(UniqueFd socket) : socket_(std::move(socket)) {}

  // Blocks until the peer has room for it.
  [[nodiscard]] Status send(const std::string& message);
  // Does not block. Nothing until a whole message has arrived; kClosed if the peer has gone.
  [[nodiscard]] Result<std::optional<std::string>> receive();
  [[nodiscard]] int descriptor() const noexcept { return socket_.get(); }

 private:
  UniqueFd socket_;
  std::string received_;
};

}  // namespace strata::app
