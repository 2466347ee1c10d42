// The awaiter that queues a task on a MemoryAccount, with a timeout.
#include "common/runtime/async/take_memory.h"

#include <algorithm>

#include "common/runtime/async/completion.h"
#include "common/runtime/async/event_loop.h"

namespace strata::async {
namespace {

class MemoryAwaiter final : public MemoryAccount::Waiter, public Timer {
 public:
  MemoryAwaiter(MemoryAccount& account, uint64_t bytes, Duration timeout) : account_(account) {
    EventLoop::current().set_timer(*this, Deadline::after(timeout));
    account_.wait(*this, bytes);
  }
  ~MemoryAwaiter() { EventLoop::current().clear_timer(*this); }
  MemoryAwaiter(const MemoryAwaiter&) = delete;
  MemoryAwaiter& operator=(const MemoryAwaiter&) = delete;

  void granted() noexcept override { done.set(true); }
  void expired() noexcept override {
    if (account_.cancel(*this)) done.set(false);
  }

  Completion<bool> done;

 private:
  MemoryAccount& account_;
};

}  // namespace

Task<Result<MemoryLease>> take_memory(MemoryAccount* account, uint64_t bytes, Duration timeout) {
  if (account == nullptr || bytes < MemoryAccount::kCountedBytesMin) co_return MemoryLease();
  bytes = std::min(bytes, account->capacity() / kMemoryShareMax);
  if (account->take(bytes)) co_return MemoryLease(*account, bytes);
  MemoryAwaiter turn(*account, bytes, timeout);
  const bool granted = co_await turn.done;
  if (granted) co_return MemoryLease(*account, bytes);
  co_return Error(Code::kBusy, "no memory was left for this request in time");
}

}  // namespace strata::async
