// Keeps the list of waiting accepts and the epoll set in step.
#include "common/runtime/ring/idle_listeners.h"

#include <poll.h>
#include <sys/epoll.h>

#include <algorithm>

#include "common/runtime/ring/epoll_job.h"

namespace strata::ring {

bool IdleListeners::add(Accept accept) noexcept {
  if (events_now(accept.listener, POLLIN) != 0) return false;
  if (!epoll_.valid()) epoll_ = UniqueFd(epoll_create1(EPOLL_CLOEXEC));
  epoll_event wanted{.events = EPOLLIN, .data = {.ptr = accept.op}};
  if (epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, accept.listener, &wanted) != 0) return false;
  accepts_.push_back(accept);
  return true;
}

std::optional<IdleListeners::Accept> IdleListeners::take_ready() noexcept {
  epoll_event ready{};
  if (empty() || epoll_wait(epoll_.get(), &ready, 1, 0) != 1) return std::nullopt;
  return take(static_cast<const Operation*>(ready.data.ptr));
}

std::optional<IdleListeners::Accept> IdleListeners::take(const Operation* op) noexcept {
  const auto found = std::ranges::find(accepts_, op, &Accept::op);
  if (found == accepts_.end()) return std::nullopt;
  const Accept accept = *found;
  accepts_.erase(found);
  epoll_ctl(epoll_.get(), EPOLL_CTL_DEL, accept.listener, nullptr);
  return accept;
}

}  // namespace strata::ring
