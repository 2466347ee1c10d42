// Waiting for something that nobody announces, such as a device that the kernel takes away.
#pragma once

#include <poll.h>

#include <chrono>

#include "common/base/deadline.h"

namespace strata {

// Asks until it is true or the time is over.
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
