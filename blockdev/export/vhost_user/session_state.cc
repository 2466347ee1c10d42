// The bounce buffer pool, front-end notifications and descriptor polling of a vhost-user session.
#include "blockdev/export/vhost_user/session_state.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <utility>

#include "blockdev/export/vhost_user/queue.h"

namespace strata::vhost_user {

BouncePool::~BouncePool() {
  if (memory_ != nullptr) memory_->give_back(all_.size() * kBufferBytes);
}

// The first buffer is always granted; without it I/O would stall.
bool BouncePool::charge() noexcept {
  if (memory_ == nullptr || memory_->take(kBufferBytes)) return true;
  if (!all_.empty()) return false;
  memory_->take_always(kBufferBytes);
  return true;
}

std::byte* BouncePool::take() noexcept {
  constexpr size_t kAlignment = 4096;
  if (free_.empty() && all_.size() < kBuffersMax && charge()) {
    auto* const memory = static_cast<std::byte*>(std::aligned_alloc(kAlignment, kBufferBytes));
    if (memory != nullptr) {
      all_.emplace_back(memory);
      return memory;
    }
    if (memory_ != nullptr) memory_->give_back(kBufferBytes);
  }
  if (free_.empty()) return nullptr;
  std::byte* const out = free_.back();
  free_.pop_back();
  return out;
}

void BouncePool::give_back(std::byte* buffer) noexcept {
  const bool is_needed = first_ != nullptr || all_.size() == 1;
  if (is_needed || memory_ == nullptr || !memory_->is_short()) return free_.push_back(buffer);
  std::erase_if(all_, [buffer](const auto& owned) { return owned.get() == buffer; });
  memory_->give_back(kBufferBytes);
}

void BouncePool::wait(Slot& slot) noexcept {
  slot.next = nullptr;
  (first_ == nullptr ? first_ : last_->next) = &slot;
  last_ = &slot;
}

Slot* BouncePool::next_waiting() noexcept {
  Slot* const out = first_;
  if (out != nullptr) first_ = std::exchange(out->next, nullptr);
  return out;
}

void EventNotifier::set(UniqueFd fd) noexcept {
  fd_ = std::move(fd);
  may_block_ = fd_.valid() && (fcntl(fd_.get(), F_GETFL) & O_NONBLOCK) == 0;
}

void EventNotifier::raise() const noexcept {
  if (!fd_.valid()) return;
  pollfd poll_fd{fd_.get(), POLLOUT, 0};
  if (may_block_ && poll(&poll_fd, 1, 0) != 1) return;
  const uint64_t one = 1;
  // Ignore errors: the descriptor is full, so already signalled, or its owner broke it.
  [[maybe_unused]] const ssize_t written = write(fd_.get(), &one, sizeof one);
}

bool SessionState::has_grown() noexcept {
  const uint64_t now_bytes = device->geometry().size_bytes;
  if (now_bytes <= device_bytes) return false;
  device_bytes = now_bytes;
  return true;
}

std::unique_ptr<FdPoll> SessionState::watch(UniqueFd fd) {
  auto out = std::make_unique<FdPoll>();
  out->fd = std::move(fd);
  out->complete = [](ring::Operation& op, int32_t /*result*/) noexcept {
    auto& self = static_cast<FdPoll&>(op);
    self.armed = false;
    self.fired = true;
  };
  arm(*out);
  return out;
}

void SessionState::arm(FdPoll& watch) noexcept {
  watch.fired = false;
  watch.armed = true;
  ring.poll(watch, watch.fd.get(), POLLIN);
}

void SessionState::retire(std::unique_ptr<FdPoll> watch) {
  if (watch == nullptr || !watch->armed) return;
  ring.cancel(*watch);
  retired.push_back(std::move(watch));
}

void SessionState::sweep() noexcept {
  std::erase_if(retired, [](const auto& watch) { return !watch->armed; });
}

}  // namespace strata::vhost_user
