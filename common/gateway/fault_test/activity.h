// Activity: the requests of a trial's subject that are running, and what they say about work that
// is left. Unlike the trace, it goes on while the trial is paused. activity_messages.h has the
// terms.
//
// Thread rule: any thread.
#pragma once

#include <map>
#include <set>

#include "common/base/mutex.h"
#include "common/gateway/fault_test/activity_messages.h"
#include "common/gateway/fault_test/messages.h"

namespace strata::http {
struct Summary;
}

namespace strata::fault_test {

[[nodiscard]] inline bool is_poll(const TraceLine& line) {
  return line.operation == "ReceiveMessage";
}

class Activity {
 public:
  // A request is known by the address of its summary.
  using Key = const http::Summary*;
  struct Running {
    bool is_work = false;     // the subject has not finished while it runs
    bool fails = false;       // whatever the operation returns, the client will not get it
    bool waits_idly = false;  // a long poll that has found no message
  };

  void begin(Key key, const TraceLine& line, std::optional<FaultKind> fault);
  void end(Key key);
  // Nothing for a request that is not the subject's.
  [[nodiscard]] std::optional<Running> find(Key key) const;
  void set_waits_idly(Key key, bool waits);
  void note_delivery();

  // Whether a request has failed since the last forget_failures(), even if its retry has not.
  [[nodiscard]] bool has_failed() const;
  // How often in a row this request has failed.
  [[nodiscard]] uint64_t failures_of(const TraceLine& line) const;
  void forget_failures();
  void note_restart();

  // Without what the trial and the queues know.
  [[nodiscard]] ActivityState state() const;
  [[nodiscard]] std::set<std::string> polled_queues() const;

 private:
  void add_step() REQUIRES(mutex_);

  mutable Mutex mutex_;
  ActivityState state_ GUARDED_BY(mutex_);
  std::map<Key, Running> running_ GUARDED_BY(mutex_);
  std::set<std::string> polled_ GUARDED_BY(mutex_);
  // These hold an operation with its resource.
  std::set<std::string> reads_ GUARDED_BY(mutex_);  // since the last write, fault or delivery
  std::string failed_ GUARDED_BY(mutex_);
};

}  // namespace strata::fault_test
