// Dispatcher: delivers pending events on its own thread, with one DeliveryQueue per target.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/base/codec/json_fields.h"
#include "common/base/mutex.h"
#include "common/base/thread_checker.h"
#include "common/runtime/async/loop_thread.h"
#include "common/runtime/async/task_group.h"
#include "objstore/services/events/delivery_queue.h"
#include "objstore/services/events/parked_list.h"

namespace strata::events {

struct TargetState {
  std::string target;
  uint64_t waiting = 0;
  uint64_t parked = 0;    // of those
  uint64_t refused = 0;   // writes rejected since the backlog was last empty
  uint64_t failures = 0;  // consecutive
  std::string error;      // of the last one
  bool full = false;      // the limit is reached, for at least one bucket
  JSON_FIELDS(TargetState, target, waiting, parked, refused, failures, error, full)
};
// The counters are cumulative since the server started.
struct DispatcherState {
  uint64_t limit = 0;  // on pending events per target
  uint64_t waiting = 0;
  uint64_t parked = 0;  // of those
  uint64_t delivered = 0;
  uint64_t failures = 0;
  uint64_t refused = 0;
  uint64_t dropped = 0;
  std::vector<TargetState> targets;  // those with pending events, sorted by name
  JSON_FIELDS(DispatcherState, limit, waiting, parked, delivered, failures, refused, dropped,
              targets)
};

struct DroppedEvents {
  std::string target;
  uint64_t dropped = 0;
  JSON_FIELDS(DroppedEvents, target, dropped)
};

// Thread rule: any thread that is no event loop; all but state() block.
class Dispatcher final : DeliveryObserver {
 public:
  // Counts the pending events, but delivers none yet. Hub and faults (or null) outlive this.
  [[nodiscard]] static Result<std::unique_ptr<Dispatcher>> open(Hub& hub, GroupOf group_of,
                                                                const faults::Faults* faults);
  // Begins to deliver; once.
  void begin();
  // open(), then begin().
  [[nodiscard]] static Result<std::unique_ptr<Dispatcher>> start(Hub& hub, GroupOf group_of,
                                                                 const faults::Faults* faults);
  ~Dispatcher() override;
  Dispatcher(const Dispatcher&) = delete;
  Dispatcher& operator=(const Dispatcher&) = delete;

  // Undelivered events stay stored for the next start.
  void stop();

  [[nodiscard]] DispatcherState state() const;
  // Deletes the target's pending events and returns their number.
  [[nodiscard]] Result<uint64_t> drop(const std::string& target);
  // The same on any loop, and only while the target is missing, so that a new target of its name
  // inherits nothing. Also ends the target's backoff.
  [[nodiscard]] async::Task<Status> drop_orphans(std::string target, Orphans which);
  // Cuts every retry backoff short, and tries every parked key.
  void retry();
  // Calls `wipe`, which deletes all rows, while nothing is delivered. Deliveries in flight end
  // first.
  [[nodiscard]] Status reset(const std::function<Status()>& wipe);
  // The same for a `task` that leaves the rows as they are. Call recount() after it.
  [[nodiscard]] Status pause_for(const std::function<Status()>& task);
  // Makes all stored rows due: those of a restored state, and those that a pause has put aside.
  void recount();
  // Whether a target that works has events pending.
  [[nodiscard]] bool is_delivering();

  [[nodiscard]] Result<ParkedList> parked(const ParkedQuery& query);
  // The filter names a target or an id. kNotFound if nothing matches. A retry covers whole keys, to
  // keep their order, and does not wait for the outcome.
  [[nodiscard]] Status retry_parked(const ParkedFilter& filter);
  [[nodiscard]] Result<DroppedEvents> drop_parked(const ParkedFilter& filter);
  // Takes over a message that was refused elsewhere: see PendingEvents::park_new. On any loop.
  [[nodiscard]] async::Task<Status> park(Notice notice, Error refusal);

 private:
  struct Selection {
    std::string target{};
    std::string prefix{};  // of parked rows; empty: all events of the target, parked or not
    std::string id{};
  };

  Dispatcher(Hub& hub, GroupOf group_of, const faults::Faults* faults,
             std::unique_ptr<async::LoopThread> thread);
  void run_and_wait(const std::function<async::Task<void>()>& make_task);
  void count_dropped(const std::string& target, uint64_t events);
  void listen_to_outbox();
  [[nodiscard]] Result<Selection> select(const ParkedFilter& filter);
  [[nodiscard]] Result<uint64_t> drop_selected(const Selection& chosen);
  // These run on the loop.
  void restart(const std::string& target, bool interrupts);
  void wake(const std::string& target);
  [[nodiscard]] async::Task<void> run_queue(std::string target) REQUIRES(on_loop_);
  [[nodiscard]] async::Task<void> count();
  [[nodiscard]] async::Task<void> keep_counting();
  [[nodiscard]] async::Task<void> drop_rows(const Selection& chosen, Result<uint64_t>& dropped);
  [[nodiscard]] async::Task<void> restart_queues();
  [[nodiscard]] async::Task<void> read_parked(const ParkedQuery& query, Result<ParkedList>& list);
  [[nodiscard]] async::Task<void> end_queues();
  [[nodiscard]] async::Task<void> end_all();
  void delivered(size_t events) override;
  void tried(const std::string& target, const Status& outcome) override;

  Hub& hub_;
  PendingEvents rows_;
  const faults::Faults* const faults_;
  std::atomic<bool> begun_{false};
  ThreadChecker on_loop_;
  std::map<std::string, DeliveryQueue> queues_ GUARDED_BY(on_loop_);
  async::TaskGroup tasks_ GUARDED_BY(on_loop_);
  Notifier count_notifier_ GUARDED_BY(on_loop_);
  Notifier queue_ended_ GUARDED_BY(on_loop_);
  bool count_failed_ GUARDED_BY(on_loop_) = false;
  bool stopped_ GUARDED_BY(on_loop_) = false;

  mutable Mutex mutex_;
  DispatcherState sums_ GUARDED_BY(mutex_);
  std::map<std::string, TargetState> failing_ GUARDED_BY(mutex_);  // by target

  std::unique_ptr<async::LoopThread> thread_;  // last, so destroyed first
};

}  // namespace strata::events
