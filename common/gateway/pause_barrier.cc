// Tracks admitted requests and drains them when the barrier closes.
#include "common/gateway/pause_barrier.h"
#include "common/gateway/api.h"

namespace strata::gateway {
namespace {

constexpr std::chrono::milliseconds kBarrierPollInterval{2};
constexpr std::chrono::milliseconds kBarrierInterruptAfter{500};
constexpr std::chrono::seconds kBarrierTimeout{30};

}  // namespace

async::Task<void> PauseBarrier::GuardedHandler::handle(http::Exchange& exchange) {
  uint64_t number = 0;
  while ((number = barrier_->enter(exchange)) == 0) {
    co_await async::sleep_until(Deadline::after(kBarrierPollInterval));
  }
  co_await inner_.handle(exchange);
  barrier_->leave(number);
}

uint64_t PauseBarrier::enter(http::Exchange& exchange) {
  const MutexLock lock(mutex_);
  if (closed_) return 0;
  inside_.emplace(++entered_, Inside{exchange, async::EventLoop::current()});
  return entered_;
}

void PauseBarrier::leave(uint64_t number) {
  const MutexLock lock(mutex_);
  remove(number);
}

void PauseBarrier::remove(uint64_t number) {
  inside_.erase(number);
  if (closed_ && inside_.empty()) emptied_.notify_one();
}

void PauseBarrier::check_request(uint64_t number, bool interrupt) {
  const MutexLock lock(mutex_);
  const auto found = inside_.find(number);
  if (found == inside_.end()) return;
  http::Exchange& exchange = found->second.exchange;
  if (exchange.responded() || exchange.summary().api == &kControlApi) {
    remove(number);
  } else if (interrupt) {
    exchange.interrupt();
  }
}

Status PauseBarrier::close() {
  const Deadline interrupt_at = Deadline::after(kBarrierInterruptAfter);
  const Deadline end = Deadline::after(kBarrierTimeout);
  UniqueLock lock(mutex_);
  for (;; emptied_.wait_for(lock, kBarrierPollInterval)) {
    const SteadyTime now = std::chrono::steady_clock::now();
    closed_ = !end.passed(now);
    if (!closed_) return Error(Code::kBusy, "requests that are under way do not end; try again");
    if (inside_.empty()) return {};
    for (const auto& [number, one] : inside_) {
      one.loop.post(
          [this, which = number, late = interrupt_at.passed(now)] { check_request(which, late); });
    }
  }
}

void PauseBarrier::open() {
  const MutexLock lock(mutex_);
  closed_ = false;
}

}  // namespace strata::gateway
