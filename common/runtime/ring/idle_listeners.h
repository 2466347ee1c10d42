// Accepts that wait for a client in epoll, not in io_uring.
//
// A request in io_uring keeps its socket open for some milliseconds after the process has ended, so
// a server that starts at once would find the port in use. epoll does not keep a socket open.
//
// Thread rule: used on its ring's thread.
#pragma once

#include <optional>
#include <vector>

#include "common/base/unique_fd.h"
#include "common/runtime/ring/ring.h"

namespace strata::ring {

class IdleListeners {
 public:
  struct Accept {
    Operation* op = nullptr;
    int listener = -1;
  };

  // False if the accept is not kept: it need not wait, or epoll refuses the listener.
  [[nodiscard]] bool add(Accept accept) noexcept;
  // Removes an accept that no longer has to wait, if there is one.
  [[nodiscard]] std::optional<Accept> take_ready() noexcept;
  // Removes the accept of this operation, if it is here.
  [[nodiscard]] std::optional<Accept> take(const Operation* op) noexcept;

  [[nodiscard]] bool empty() const noexcept { return accepts_.empty(); }
  // Readable while take_ready() has a result. Valid once an accept has been kept.
  [[nodiscard]] int fd() const noexcept { return epoll_.get(); }

 private:
  UniqueFd epoll_;
  std::vector<Accept> accepts_;
};

}  // namespace strata::ring
