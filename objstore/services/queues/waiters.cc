// Registers long polls, and wakes each on its own loop.
#include "objstore/services/queues/waiters.h"

#include "objstore/services/queues/rows.h"

namespace strata::queues {

Waiters::Waiter::Waiter(Waiters& all, std::string_view queue_id, std::function<void()> on_wake)
    : all_(all) {
  auto state = std::make_shared<State>(State{async::EventLoop::current(), std::move(on_wake)});
  const MutexLock lock(all_.mutex_);
  entry_ = all_.states_.emplace(identity_of(queue_id), std::move(state));
}

Waiters::Waiter::~Waiter() {
  const MutexLock lock(all_.mutex_);
  const auto [first, end] = all_.states_.equal_range(entry_->first);
  if (first == entry_ && std::next(first) != end) wake(std::next(first)->second, false);
  all_.states_.erase(entry_);
}

bool Waiters::Waiter::is_first() const {
  const MutexLock lock(all_.mutex_);
  return all_.states_.lower_bound(entry_->first) == entry_;
}

void Waiters::wake_first(std::string_view queue_id) {
  const std::string_view identity = identity_of(queue_id);
  const MutexLock lock(mutex_);
  const auto first = states_.lower_bound(identity);
  if (first != states_.end() && first->first == identity) wake(first->second, false);
}

void Waiters::wake_all(bool dismiss) {
  const MutexLock lock(mutex_);
  for (const auto& entry : states_) wake(entry.second, dismiss);
}

void Waiters::wake(const std::shared_ptr<State>& state, bool dismiss) {
  state->loop.post([weak = std::weak_ptr(state), dismiss] {
    const std::shared_ptr<State> alive = weak.lock();
    if (!alive) return;
    alive->woken = true;
    if (dismiss) alive->dismissed = true;
    alive->on_wake();
  });
}

}  // namespace strata::queues
