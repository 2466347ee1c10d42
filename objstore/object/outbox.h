// Outbox: a transactional outbox for bucket notifications. It adds one row per event and matching
// subscription to the commit of the change, and tracks each target's backlog and first due row.
//
// Row numbers increase with time, strictly so for one key. Commits finish out of order, so the
// dispatcher asks the outbox which rows are due instead of keeping a cursor.
//
// Thread rule: every method from any thread.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/mutex.h"
#include "objstore/object/object_change.h"

namespace strata::object {

inline constexpr uint64_t kBacklogDefault = 1'000'000;

// Whether a commit that failed with this error may have taken effect on local drives. On Ceph one
// with kBusy may have too, but there the rows are always recounted, and name their predecessors.
[[nodiscard]] inline bool may_be_applied(const Error& error) noexcept {
  return error.code != Code::kBusy && error.code != Code::kNoSpace;
}

class Outbox {
 public:
  // Both outlive this.
  Outbox(store::Store& store, const io::Clock& clock) : store_(store), clock_(clock) {}

  [[nodiscard]] store::Store& store() const noexcept { return store_; }

  // Whether a change in this bucket may have a subscriber or listener.
  [[nodiscard]] bool concerns(const BucketInfo& bucket) const noexcept {
    return bucket.subscriptions != nullptr || bucket.replication != nullptr ||
           listened_.load(std::memory_order_relaxed);
  }
  // The caller has the key's lock. kBusy/event_backlog, and nothing is changed, if a target has a
  // full backlog, unless the change removes something. Parked events count only for their own
  // bucket. The bucket outlives the task.
  [[nodiscard]] async::Task<Status> commit(const BucketInfo& bucket, store::Mutation mutation,
                                           Change change);
  // Queues a kTest event in a separate commit.
  [[nodiscard]] async::Task<Status> commit_test(BucketInfo bucket, Subscription subscription,
                                                const CauseSource* cause);
  // Raises a kCall event, in a separate commit if it has subscribers. It needs no lock, and so has
  // no place in the order of its key's changes. The bucket outlives the task.
  [[nodiscard]] async::Task<Status> commit_call(const BucketInfo& bucket, ObjectInfo object,
                                                const CauseSource* cause);

  void set_limit(uint64_t events) noexcept { limit_ = events; }
  [[nodiscard]] uint64_t limit() const noexcept { return limit_; }
  // `wake` is called when rows become due, and not again until take_due() has found nothing. It
  // must not block or call the outbox.
  void set_wake(std::function<void(const std::string& target)> wake);
  // `tap` receives each committed event while set_listened(true) is in effect. Set before serving.
  void set_tap(std::function<void(const Event& event)> tap) { tap_ = std::move(tap); }
  void set_listened(bool listened) noexcept { listened_ = listened; }

  struct Numbers {
    uint64_t from = 0;
    uint64_t to = 0;  // exclusive
  };
  // Claims a range of row numbers that may hold events and has no local commit in flight. The range
  // is not returned again. Absent: nothing is due. held: events claimed earlier that a fault
  // delays.
  [[nodiscard]] std::optional<Numbers> take_due(const std::string& target, uint64_t held = 0);
  // Marks the target's rows from number `from` on as due.
  void make_due(const std::string& target, uint64_t from);
  void removed(const std::string& target, uint64_t rows);

  // The parked events of one bucket for one target. The count is approximate, but a bucket is
  // listed from before this process parks its first event until forget_parked().
  struct Parked {
    uint64_t rows = 0;
    uint64_t version = 0;  // changes with every add_parked()
  };
  using ParkedBuckets = std::map<std::string, Parked>;
  // moved: how many of the rows were counted as waiting so far.
  void add_parked(const std::string& target, const std::string& bucket, uint64_t rows,
                  uint64_t moved);
  void removed_parked(const std::string& target, const std::string& bucket, uint64_t rows);
  // A scan that began at this version has found no row.
  void forget_parked(const std::string& target, const std::string& bucket, uint64_t version);
  [[nodiscard]] ParkedBuckets parked(const std::string& target) const;

  struct Found {
    uint64_t rows = 0;
    uint64_t first = 0;
    uint64_t last = 0;
    std::map<std::string, uint64_t> parked;  // by bucket; not in `rows`
  };
  // Reports the result of a full scan of the event rows, by target.
  void counted(const std::map<std::string, Found>& found);
  // True if a failed commit may still have been applied. Only a scan can tell.
  [[nodiscard]] bool needs_recount() const noexcept { return needs_recount_; }
  void request_recount() noexcept { needs_recount_ = true; }

  struct Backlog {
    uint64_t waiting = 0;  // without the parked ones
    uint64_t parked = 0;
    uint64_t parked_most = 0;  // of one bucket
    uint64_t refused = 0;      // writes rejected since the backlog was last empty
  };
  // The backlog of each target that has events due or being delivered.
  [[nodiscard]] std::map<std::string, Backlog> backlogs() const;
  [[nodiscard]] Backlog backlog(const std::string& target) const;
  [[nodiscard]] uint64_t refused() const noexcept { return refused_; }  // since the start
  // Resets the state in memory after all rows were wiped.
  void forget();

 private:
  struct TargetQueue {
    [[nodiscard]] Backlog backlog() const;

    uint64_t waiting = 0;
    uint64_t refused = 0;
    ParkedBuckets parked;
    std::optional<uint64_t> due;
    std::set<uint64_t> in_flight;
    std::string refusing;  // the bucket whose change was refused last, until one of it passes
    bool woken = false;    // set until take_due() finds nothing
  };
  // An event row that is about to be written.
  struct Entry {
    const Event* event;
    const Subscription* subscription;
    uint64_t number = 0;
  };
  using Lasts = std::map<std::string_view, uint64_t>;  // by target

  [[nodiscard]] static std::vector<Entry> entries_of(const BucketInfo& bucket,
                                                     const std::vector<Event>& events);
  [[nodiscard]] async::Task<Status> commit_entries(store::Mutation mutation,
                                                   std::vector<Event>& events,
                                                   std::vector<Entry> entries);
  [[nodiscard]] async::Task<Result<Lasts>> read_lasts(const std::vector<Entry>& entries,
                                                      store::Mutation& mutation);
  // Assigns numbers above `floor` to the events and entries, and adds the entries to the backlog.
  [[nodiscard]] Status begin(std::vector<Event>& events, std::vector<Entry>& entries,
                             uint64_t floor);
  void end(const std::vector<Entry>& entries, const std::string& placement, const Status& outcome);
  [[nodiscard]] Status check_backlog(const std::string& target, const std::string& bucket)
      REQUIRES(mutex_);
  void lower_due(const std::string& target, TargetQueue& queue, uint64_t from) REQUIRES(mutex_);
  void wake_once(const std::string& target, TargetQueue& queue) REQUIRES(mutex_);

  store::Store& store_;
  const io::Clock& clock_;
  std::atomic<uint64_t> limit_{kBacklogDefault};
  std::atomic<uint64_t> refused_{0};
  std::atomic<bool> listened_{false};
  std::atomic<bool> needs_recount_{false};
  std::function<void(const Event&)> tap_;

  mutable Mutex mutex_;
  std::function<void(const std::string&)> wake_ GUARDED_BY(mutex_);
  std::map<std::string, TargetQueue> queues_ GUARDED_BY(mutex_);
  uint64_t last_number_ GUARDED_BY(mutex_) = 0;
  // By placement: the first event number of a failed commit. If that commit is applied after all,
  // this happens before the key's next commit.
  std::map<std::string, uint64_t> doubtful_ GUARDED_BY(mutex_);
};

}  // namespace strata::object
