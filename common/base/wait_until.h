// Polls for a condition that has no notification, such as the kernel removing a device.
#pragma once

#include <poll.h>

#include <chrono>

#include "common/base/deadline.h"

namespace strata {

// Blocks until the condition holds; false on timeout.
template <typename Condition>
bool wait_until(Condition condition, std::chrono::seconds limit) {
  const Deadline deadline = Deadline::after(limit);
  while (!condition()) {
    if (deadline.passed(std::chrono::steady_clock::now())) return false;
    poll(nullptr, 0, 20);
  }
  return true;
}

}  // namespace strata
