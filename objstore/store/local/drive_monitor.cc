// Starts and stops the timer of the periodic drive check.
#include "objstore/store/local/drive_monitor.h"

#include <future>

namespace strata::store::local {

DriveMonitor::DriveMonitor(async::EventLoop& loop, Duration period, std::function<void()> check)
    : loop_(loop), period_(period), check_(std::move(check)) {
  loop_.post([this] { loop_.set_timer(*this, Deadline::after(period_)); });
}

DriveMonitor::~DriveMonitor() {
  std::promise<void> cleared;
  loop_.post([this, &cleared] {
    loop_.clear_timer(*this);
    cleared.set_value();
  });
  cleared.get_future().wait();
}

void DriveMonitor::expired() noexcept {
  check_();
  loop_.set_timer(*this, Deadline::after(period_));
}

}  // namespace strata::store::local
