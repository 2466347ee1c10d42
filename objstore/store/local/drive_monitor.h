// DriveMonitor: runs a periodic check of the drives, on an event loop that no drive can block.
//
// Thread rule: made and destroyed outside the loop, while the loop runs.
#pragma once

#include <functional>

#include "common/runtime/async/event_loop.h"

namespace strata::store::local {

class DriveMonitor final : private async::Timer {
 public:
  // Calls the function on the loop every `period`. It must not block.
  DriveMonitor(async::EventLoop& loop, Duration period, std::function<void()> check);
  // The function is not called after this returns.
  ~DriveMonitor();
  DriveMonitor(const DriveMonitor&) = delete;
  DriveMonitor& operator=(const DriveMonitor&) = delete;

 private:
  void expired() noexcept override;

  async::EventLoop& loop_;
  const Duration period_;
  const std::function<void()> check_;
};

}  // namespace strata::store::local
