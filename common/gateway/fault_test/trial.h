// Trial: the state of one run of a workload. It chooses the request that gets the fault, says how
// long requests are held, and keeps the trace.
//
// Thread rule: any thread; functions that say that they block, on no event loop.
#pragma once

#include <condition_variable>
#include <map>
#include <set>

#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "common/gateway/fault_test/activity.h"
#include "common/gateway/fault_test/failing_retries.h"
#include "common/gateway/fault_test/messages.h"
#include "common/gateway/fault_test/sender.h"
#include "common/gateway/faults/event_faults.h"

namespace strata::fault_test {

class Trial {
 public:
  enum class Turn : uint8_t { kGo, kWait, kDrop };
  enum class Choice : uint8_t { kIgnore, kRecord, kRetry, kFault, kSecondFault };

  explicit Trial(TrialSpec spec) : spec_(std::move(spec)) {}
  [[nodiscard]] const TrialSpec& spec() const noexcept { return spec_; }

  // A request calls these in this order.

  // The copy that has sent a request on this socket; 0 as in TraceLine.
  [[nodiscard]] uint64_t sender_at(int socket);
  // Whether a new request may begin. It waits while a late write lands.
  [[nodiscard]] Turn admit(bool writes);
  // identity, attempt: see request_names.h.
  [[nodiscard]] Choice choose(const TraceLine& line, const std::string& identity,
                              uint64_t attempt = 0);
  // For the chosen request: the fault has fired, and the request waits until held_turn() says.
  void hold();
  [[nodiscard]] Turn held_turn() const;
  // Adds a line, and returns its number.
  [[nodiscard]] uint64_t add(TraceLine line);
  // Between these two calls the chosen request's connection is silent. A pause ends a stall.
  void begin_stall();
  void end_stall();
  [[nodiscard]] bool is_paused() const;
  // A write has stored or deleted this BUCKET/KEY.
  void note_change(const TraceLine& line, const std::string& resource, bool deleted);
  // Replaces the line of that number. A note means that the fault has fired.
  void complete(TraceLine line);
  // Between these two calls set_paused() waits for the request.
  void enter();
  void leave(bool was_held);

  [[nodiscard]] faults::EventFaults faults_of_event(std::string_view target,
                                                    std::string_view bucket, std::string_view key);

  // For services and queues.

  [[nodiscard]] Activity& activity() noexcept { return activity_; }
  // Whether the requests on this socket belong to the trial.
  [[nodiscard]] bool is_subject_at(int socket);
  // Call it before choose(). A service polls for ever, so the fault ends once its SDK has given up.
  void before_poll(const TraceLine& line, uint64_t attempt);
  // Adds the line of a message that is delivered. Returns its number if it is to get the fault.
  // The note is shown only after the fault.
  [[nodiscard]] std::optional<uint64_t> add_message(const std::string& queue, std::string note);
  void set_fired();
  [[nodiscard]] bool has_fired() const;
  // Sets Trace::holds_messages.
  void note_held_messages();
  // Retries of the requests that have failed so far will succeed.
  void end_lasting_faults();
  // The service's processes are gone.
  void note_restart();

  // The runner calls these.

  [[nodiscard]] TrialState state() const;
  [[nodiscard]] ExtraTime time_is_up();
  void change_copy(const CopyChange& change);
  // While paused, as at first, requests are neither recorded nor counted. Events still are, since
  // a workload may consume those of its setup. Pausing ends a hold, and blocks until the running
  // writes have ended. Returns whether it was paused before.
  bool set_paused(bool paused);
  // Blocks until a late write is gone or has landed. A reset calls it first.
  void drop_late_write();
  [[nodiscard]] Trace trace() const;

 private:
  enum class Hold : uint8_t { kNone, kHeld, kReleased, kDropped };
  // The request that has got a fault.
  struct Hit {
    std::string identity;                   // empty: none yet
    std::optional<FailingRetries> retries;  // if they fail too
    bool ended = false;                     // by end_lasting_faults()
  };

  [[nodiscard]] bool is_late() const { return spec_.fault && lands_late(*spec_.fault); }
  [[nodiscard]] bool is_kill() const { return spec_.fault && kills(*spec_.fault); }
  [[nodiscard]] Hold after_hold() const { return is_kill() ? Hold::kDropped : Hold::kReleased; }
  [[nodiscard]] bool reaches_point(const TraceLine& line) REQUIRES(mutex_);
  [[nodiscard]] bool reaches_second_point(const TraceLine& line, bool is_retry) REQUIRES(mutex_);
  void begin_hit(Hit& hit, FaultKind kind, const std::string& identity) const;
  void add_to_sequel(const TraceLine& line, uint64_t number) REQUIRES(mutex_);
  [[nodiscard]] uint64_t add_locked(TraceLine line) REQUIRES(mutex_);

  const TrialSpec spec_;
  Senders senders_;
  Activity activity_;
  mutable Mutex mutex_;
  std::condition_variable left_;
  bool paused_ GUARDED_BY(mutex_) = true;
  uint64_t copy_ GUARDED_BY(mutex_) = spec_.copy;
  uint64_t matched_ GUARDED_BY(mutex_) = 0;
  std::string chosen_ GUARDED_BY(mutex_);                      // the chosen event's target
  Deadline fault_end_ GUARDED_BY(mutex_) = Deadline::never();  // of that event's delay
  Hit first_ GUARDED_BY(mutex_);
  Hit second_ GUARDED_BY(mutex_);
  uint64_t matched_second_ GUARDED_BY(mutex_) = 0;
  bool copies_overlap_ GUARDED_BY(mutex_) = false;
  std::optional<SteadyTime> silent_since_ GUARDED_BY(mutex_);
  Duration stalled_ GUARDED_BY(mutex_){};                           // until the client hung up
  std::set<uint64_t> sequel_ GUARDED_BY(mutex_);                    // numbers of lines
  std::map<std::string, uint64_t> since_fault_ GUARDED_BY(mutex_);  // requests, by operation_key()
  Hold hold_ GUARDED_BY(mutex_) = Hold::kNone;
  std::set<std::string> deleted_ GUARDED_BY(mutex_);  // while a late write is held
  uint64_t entered_ GUARDED_BY(mutex_) = 0;
  Trace summary_ GUARDED_BY(mutex_);  // without lines
  std::map<uint64_t, TraceLine> lines_ GUARDED_BY(mutex_);
};

}  // namespace strata::fault_test
