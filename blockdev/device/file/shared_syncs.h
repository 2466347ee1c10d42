// SharedSyncs: group commit for flushes. Requests from all queues of a file share one fdatasync.
//
// One sync runs at a time. Linux sends a disk one flush at a time anyway, and it reports a failed
// write-back to only one of the syncs that run together (fsync(2)). A request joins
//
//   no group      if the file has not changed since the last sync began, and that has ended;
//   the running   if the file has not changed since its sync began;
//   the next      otherwise.
//
// In a group the first request of each ring is its leader, and the others of that ring follow it: a
// ring is woken once for all of them. The group's first leader runs the sync, on its own ring.
//
// Invariants
//   1. mark_dirty() is called after the kernel has made a change, and before the request completes
//      or joins a group.
//   2. The flag is cleared only before a sync is started. So while it is clear, the last sync
//      that began covers every acknowledged change.
//
// Thread rule: from any thread.
#pragma once

#include <atomic>

#include "blockdev/device/block_device.h"
#include "common/base/mutex.h"

namespace strata::device {

class SharedSyncs {
 public:
  // Returns a leader to its queue, on any thread. If state.synced is set, its group's sync has
  // ended with state.error. Otherwise the leader must call begin() and run the sync.
  using Release = void (*)(IoRequest& leader) noexcept;
  explicit SharedSyncs(Release release) noexcept : release_(release) {}

  enum class Role : uint8_t {
    kCovered,   // needs no sync
    kRunner,    // starts the sync now, and calls end()
    kLeader,    // will be released
    kFollower,  // completes with its leader: they are linked by state.next
  };

  void mark_dirty() noexcept {
    if (!changed_.load()) changed_.store(true);
  }
  // The request is in no other list.
  [[nodiscard]] Role join(IoRequest& request, ring::Ring& ring) noexcept;
  void begin() noexcept;
  // Call after the sync has returned and any error has been recorded. Releases the group's other
  // leaders, and the runner of the next group.
  void end(int32_t error) noexcept;

 private:
  struct Group {
    IoRequest* runner = nullptr;  // null: the group is empty
    IoRequest* others = nullptr;  // leaders, by state.next_queued
    [[nodiscard]] IoRequest* leader_on(const ring::Ring& ring) const noexcept;
  };

  const Release release_;
  // Starts dirty: an earlier server may have acknowledged writes and died.
  std::atomic<bool> changed_{true};
  Mutex mutex_;
  Group running_ GUARDED_BY(mutex_);
  Group next_ GUARDED_BY(mutex_);
};

}  // namespace strata::device
