// Order: the total order of commits. It assigns sequence numbers, tracks the changes in flight, and
// lets readers wait until the data they saw can no longer be lost.
//
// Thread rule: every method from any thread; the awaitable ones from an event loop.
#pragma once

#include <atomic>
#include <condition_variable>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>
#include <vector>

#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "common/runtime/async/completion.h"
#include "common/runtime/async/task.h"
#include "objstore/store/local/drive/change.h"
#include "objstore/store/local/drive/durability.h"
#include "objstore/store/local/protocol/sequence.h"

namespace strata::store::local {

// Log entries kept behind the agreed point even when every drive is there, so that drives that
// stopped at slightly different points find each other's entries.
inline constexpr uint64_t kLogKept = 32'768;
// Limit on the log kept for an absent drive. Beyond it, that drive needs a full comparison.
inline constexpr uint64_t kLogSpanMax = 1'000'000;

class Order {
 public:
  // start: the sequence of the epoch's marker, which every drive in service has. After a start
  // without an epoch, `read_only_agreed` is what the first change names as agreed.
  Order(uint64_t start, std::optional<uint64_t> read_only_agreed, drive::Durability durability)
      : durability_(durability),
        next_(start + 1),
        agreed_(start),
        durable_(start),
        start_(start),
        begun_(start),
        read_only_agreed_(read_only_agreed) {}

  // After a start without an epoch, and before the first change. It is above that of last().
  void begin_epoch(uint64_t epoch);

  [[nodiscard]] uint64_t stamp() noexcept { return next_.fetch_add(1); }

  // Calls ready(); if that is true, numbers the change and calls enqueue() before any later change
  // is numbered. Returns what ready() did.
  template <typename Ready, typename Enqueue>
  [[nodiscard]] bool begin(drive::Change& change, bool all_drives_in, Ready ready, Enqueue enqueue);
  // Runs the function between two changes.
  template <typename Function>
  void locked(Function function);
  // The change has been flushed or has failed on every drive it was given to. Relaxed: it has been
  // written there, and flushed() follows. has_quorum: enough of its drives have it.
  void ended(const drive::Change& change, bool has_quorum);
  // Relaxed: what was written has been flushed on every drive, or has failed.
  void flushed(const drive::Change& change, bool has_quorum);

  // Every change up to this one has ended.
  [[nodiscard]] uint64_t agreed() const noexcept { return agreed_.load(); }
  // Every change up to this one has ended and is flushed.
  [[nodiscard]] uint64_t durable() const noexcept { return durable_.load(); }
  // Returns once agreed() >= sequence.
  [[nodiscard]] async::Task<void> until_agreed(uint64_t sequence);
  // The same for threads that may block; false if the deadline passed first.
  [[nodiscard]] bool wait_until_agreed(uint64_t sequence, Deadline deadline);
  // Until durable() >= sequence.
  [[nodiscard]] bool wait_until_durable(uint64_t sequence, Deadline deadline);

  // The last sequence given out, to a change or as a stamp.
  [[nodiscard]] uint64_t last() const noexcept { return next_.load() - 1; }
  // The sequence of the last change that was numbered.
  [[nodiscard]] uint64_t last_change() const;
  // Whether a marker would now tell the drives of a success that no marker has told them of.
  [[nodiscard]] bool is_receipt_due() const;
  // The sequence of the last marker.
  [[nodiscard]] uint64_t last_marker() const;
  // The last change in flight that deletes this row, or 0.
  [[nodiscard]] uint64_t deleting(std::string_view key) const;
  // The last change in flight that deletes anything, or 0.
  [[nodiscard]] uint64_t deleting_any() const;

 private:
  [[nodiscard]] uint64_t trim_point(uint64_t sequence, bool all_drives_in) const REQUIRES(mutex_);

  const drive::Durability durability_;
  std::atomic<uint64_t> next_;
  std::atomic<uint64_t> agreed_;
  std::atomic<uint64_t> durable_;
  std::atomic<size_t> deletes_in_flight_{0};
  mutable Mutex mutex_;
  std::condition_variable moved_;
  uint64_t start_ GUARDED_BY(mutex_);
  uint64_t begun_ GUARDED_BY(mutex_);          // the last one numbered
  uint64_t succeeded_ GUARDED_BY(mutex_) = 0;  // the last one with a quorum, but for markers
  uint64_t failed_ GUARDED_BY(mutex_) = 0;     // the last one without
  uint64_t last_marker_ GUARDED_BY(mutex_) = 0;
  uint64_t receipted_ GUARDED_BY(mutex_) = 0;  // what the last marker named as agreed
  std::optional<uint64_t> read_only_agreed_ GUARDED_BY(mutex_);
  std::map<uint64_t, bool> in_flight_ GUARDED_BY(mutex_);                  // whether it deletes
  std::set<uint64_t> unflushed_ GUARDED_BY(mutex_);                        // relaxed only
  std::unordered_multimap<size_t, uint64_t> deleting_ GUARDED_BY(mutex_);  // by hash of the key
  std::multimap<uint64_t, async::Completion<bool>*> waiters_ GUARDED_BY(mutex_);
};

template <typename Function>
void Order::locked(Function function) {
  const MutexLock lock(mutex_);
  function();
}

template <typename Ready, typename Enqueue>
bool Order::begin(drive::Change& change, bool all_drives_in, Ready ready, Enqueue enqueue) {
  const MutexLock lock(mutex_);
  if (!ready()) return false;
  change.sequence = next_.fetch_add(1);
  change.agreed = read_only_agreed_.value_or(durable_.load());
  change.failed = failed_;
  if (change.marker) {
    last_marker_ = change.sequence;
    receipted_ = change.agreed;
  }
  change.trim_to = trim_point(change.sequence, all_drives_in);
  begun_ = change.sequence;
  in_flight_.emplace(change.sequence, !change.deletes.empty());
  if (durability_ == drive::Durability::kRelaxed) unflushed_.insert(change.sequence);
  for (const std::string& key : change.deletes) {
    deleting_.emplace(std::hash<std::string>{}(key), change.sequence);
  }
  if (!change.deletes.empty()) deletes_in_flight_.fetch_add(1);
  enqueue();
  return true;
}

}  // namespace strata::store::local
