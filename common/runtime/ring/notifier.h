// Notifier: wakes a thread that waits in epoll, from any thread, through an eventfd. Notifying a
// thread that is awake costs no system call.
#pragma once

#include <sys/eventfd.h>

#include <atomic>
#include <cerrno>
#include <cstdint>

#include "common/base/check.h"
#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::ring {

class Notifier {
 public:
  [[nodiscard]] Status open() {
    fd_ = UniqueFd(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
    return fd_.valid() ? Status() : errno_error(errno, "eventfd");
  }
  // Signalled by each notify() that finds the thread asleep. Poll it edge-triggered; it never needs
  // to be read.
  [[nodiscard]] int fd() const noexcept { return fd_.get(); }

  // Any thread. What was written before is seen by the thread after it has woken up.
  void notify() noexcept {
    if (state_.exchange(kNotified, std::memory_order_acq_rel) != kAsleep) return;
    const uint64_t one = 1;
    const ssize_t written = ::write(fd_.get(), &one, sizeof one);
    CHECK(written == sizeof one, "eventfd write failed");
  }

  // Owner thread only. False if it was notified since the last end_wait(), and so must not wait.
  [[nodiscard]] bool begin_wait() noexcept {
    uint32_t expected = kAwake;
    return state_.compare_exchange_strong(expected, kAsleep, std::memory_order_acq_rel);
  }
  void end_wait() noexcept { (void)state_.exchange(kAwake, std::memory_order_acq_rel); }

 private:
  enum State : uint32_t { kAwake, kAsleep, kNotified };
  UniqueFd fd_;
  std::atomic<uint32_t> state_{kAwake};
};

}  // namespace strata::ring
