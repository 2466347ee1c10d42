// PauseBarrier: pauses all operations on the listeners that share it, for example during a reset.
// New requests wait, and their connections stay open.
//
// Thread rule: requests pass on any loop; close() and open() by one thread at a time, which may
// block.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <map>

#include "common/base/mutex.h"
#include "common/net/http/server.h"

namespace strata::gateway {

class PauseBarrier {
 public:
  // Puts a listener's handler behind the barrier. Both outlive this.
  class GuardedHandler final : public http::Handler {
   public:
    GuardedHandler(PauseBarrier* barrier, http::Handler& inner)
        : barrier_(barrier), inner_(inner) {}
    // Returns the inner handler itself if the barrier is null.
    [[nodiscard]] http::Handler& handler() noexcept { return barrier_ == nullptr ? inner_ : *this; }

    [[nodiscard]] async::Task<void> handle(http::Exchange& exchange) override;
    [[nodiscard]] std::string refusal(int status, std::string_view why, std::string_view request_id,
                                      http::Headers& headers) override {
      return inner_.refusal(status, why, request_id, headers);
    }
    [[nodiscard]] std::string_view refusal_code(int status) override {
      return inner_.refusal_code(status);
    }

   private:
    PauseBarrier* const barrier_;
    http::Handler& inner_;
  };

  // Blocks until every admitted request has started its response; the "control" API is exempt.
  // Requests that wait too long for their client or a fault rule are interrupted. If one still does
  // not finish, reopens the barrier and returns kBusy.
  [[nodiscard]] Status close();
  void open();

 private:
  struct Inside {
    http::Exchange& exchange;
    async::EventLoop& loop;
  };
  // Returns the request's number, or 0 while the barrier is closed.
  [[nodiscard]] uint64_t enter(http::Exchange& exchange);
  void leave(uint64_t number);
  void remove(uint64_t number) REQUIRES(mutex_);
  // Stops waiting for a request that has responded or is exempt; otherwise interrupts it if
  // `interrupt` is set. Runs on the request's loop.
  void check_request(uint64_t number, bool interrupt);

  Mutex mutex_;
  std::condition_variable emptied_;
  bool closed_ GUARDED_BY(mutex_) = false;
  uint64_t entered_ GUARDED_BY(mutex_) = 0;
  std::map<uint64_t, Inside> inside_ GUARDED_BY(mutex_);
};

}  // namespace strata::gateway
