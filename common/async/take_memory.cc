// The awaiter that queues a task on a MemoryAccount, with a timeout.
#include "common/async/take_memory.h"

#include <algorithm>

#include "common/async/completion.h"
#include "common/async/event_loop.h"

namespace strata::async {
namespace {

class MemoryTurn final : public MemoryAccount::Waiter, public Timer {
 public:
  MemoryTurn(MemoryAccount& account, uint64_t bytes, Duration patience) : account_(account) {
    EventLoop::current().set_timer(*this, Deadline::after(patience));
    account_.wait(*this, bytes);
  }
  ~MemoryTurn() { EventLoop::current().clear_timer(*this); }
  MemoryTurn(const MemoryTurn&) = delete;
  MemoryTurn& operator=(const MemoryTurn&) = delete;

  void granted() noexcept override { done.set(true); }
  void expired() noexcept override {
    if (account_.cancel(*this)) done.set(false);
  }

  Completion<bool> done;

 private:
  MemoryAccount& account_;
};

}  // namespace

Task<Result<MemoryLease>> take_memory(MemoryAccount* account, uint64_t bytes, Duration patience) {
  if (account == nullptr || bytes < MemoryAccount::kCountedBytesMin) co_return MemoryLease();
  bytes = std::min(bytes, account->room() / kMemoryShareMax);
  if (account->take(bytes)) co_return MemoryLease(*account, bytes);
  MemoryTurn turn(*account, bytes, patience);
  const bool granted = co_await turn.done;
  if (granted) co_return MemoryLease(*account, bytes);
  co_return Error(Code::kBusy, "no memory was left for this request in time");
}

}  // namespace strata::async
