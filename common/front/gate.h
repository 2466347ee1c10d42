// Gate: a time in which no operation runs, on all listeners that share the gate. Requests that come
// meanwhile wait, and their connections stay.
//
// Thread rule: requests pass on any loop; close() and open() by one thread at a time, which may
// block.
#pragma once

#include <cstdint>
#include <map>

#include "common/base/mutex.h"
#include "common/http/server.h"

namespace strata::front {

class Gate {
 public:
  // A listener's handler, behind the gate. Both outlive this.
  class Entrance final : public http::Handler {
   public:
    Entrance(Gate* gate, http::Handler& inner) : gate_(gate), inner_(inner) {}
    // The inner one itself where there is no gate.
    [[nodiscard]] http::Handler& handler() noexcept { return gate_ == nullptr ? inner_ : *this; }

    [[nodiscard]] async::Task<void> handle(http::Exchange& exchange) override;
    [[nodiscard]] std::string refusal(int status, std::string_view why, std::string_view request_id,
                                      http::Fields& fields) override {
      return inner_.refusal(status, why, request_id, fields);
    }

   private:
    Gate* const gate_;
    http::Handler& inner_;
  };

  // Returns when every request that is inside has begun its answer; those of the API "control" do
  // not count. Who waits too long for its client or for a rule is interrupted. kBusy, and the gate
  // is open again, if one still does not end.
  [[nodiscard]] Status close();
  void open();

 private:
  struct Inside {
    http::Exchange& exchange;
    async::EventLoop& loop;
  };
  // 0: it is closed.
  [[nodiscard]] uint64_t enter(http::Exchange& exchange);
  void leave(uint64_t number);
  // On the request's loop.
  void look_at(uint64_t number, bool interrupt);

  Mutex mutex_;
  bool closed_ GUARDED_BY(mutex_) = false;
  uint64_t entered_ GUARDED_BY(mutex_) = 0;
  std::map<uint64_t, Inside> inside_ GUARDED_BY(mutex_);
};

}  // namespace strata::front
