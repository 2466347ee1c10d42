// Waiters: the long polls of each queue, in order of arrival. Only the first watches the queue, and
// it wakes the next when it leaves. So a message costs the same however many polls wait.
//
// Thread rule: any thread; a Waiter belongs to the loop that made it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/mutex.h"
#include "common/runtime/async/event_loop.h"

namespace strata::queues {

class Waiters {
  struct State {
    async::EventLoop& loop;
    std::function<void()> on_wake;
    bool woken = false;
    bool dismissed = false;
  };
  // By identity_of() the queue. Equal keys stay in the order of insertion.
  using States = std::multimap<std::string, std::shared_ptr<State>, std::less<>>;

 public:
  // Make it before reading the queue, so that no wake is lost.
  class Waiter {
   public:
    // on_wake runs on this loop, and only while the waiter lives. `all` outlives this.
    Waiter(Waiters& all, std::string_view queue_id, std::function<void()> on_wake);
    ~Waiter();
    Waiter(const Waiter&) = delete;
    Waiter& operator=(const Waiter&) = delete;

    [[nodiscard]] bool is_first() const;
    // Whether it was woken since the last call.
    [[nodiscard]] bool take_wake() { return std::exchange(entry_->second->woken, false); }
    [[nodiscard]] bool is_dismissed() const { return entry_->second->dismissed; }

   private:
    Waiters& all_;
    States::iterator entry_;
  };

  void wake_first(std::string_view queue_id);
  // dismiss: they are to stop waiting.
  void wake_all(bool dismiss);

 private:
  static void wake(const std::shared_ptr<State>& state, bool dismiss);

  Mutex mutex_;
  States states_ GUARDED_BY(mutex_);
};

}  // namespace strata::queues
