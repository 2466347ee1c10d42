// Peers: named locks and broadcast calls among the servers that share one store. This base class
// serves a single server; objstore/store/ceph extends it to all servers of a Ceph pool.
//
// A lock lasts only while its server lives: after a kill it is free within 30 seconds, or at once
// on a single server. So work that holds a lock is known to be running, and a server that acquires
// the lock of unfinished work may take it over.
//
// Thread rule: from any thread that may block and is none of the event loops'.
#pragma once

#include <condition_variable>
#include <functional>
#include <memory>
#include <set>
#include <string>

#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "common/base/result.h"

namespace strata::worker {

// Long enough to outlast the lock of a killed server, and less than the minute that clients wait.
inline constexpr std::chrono::seconds kLockTimeout{45};
// The reason of the kBusy error for a lock that is already held.
inline constexpr std::string_view kLockTaken = "lock_taken";

// A held lock. The destructor releases it, on any thread.
class PeerLock {
 public:
  virtual ~PeerLock() = default;
  // False once another server may have it: this one stalled, or was cut off from the store.
  [[nodiscard]] virtual bool held() const = 0;
};

// Call before the final step of the work that the lock protects. Null: the work has no lock.
[[nodiscard]] inline Status check_held(const PeerLock* lock) {
  if (lock == nullptr || lock->held()) return {};
  return Error(Code::kBusy, "the server stood still or was cut off for too long; try again");
}

class Peers {
 public:
  Peers() = default;
  virtual ~Peers() = default;
  Peers(const Peers&) = delete;
  Peers& operator=(const Peers&) = delete;

  // Whether other servers may use the same store.
  [[nodiscard]] virtual bool shared() const noexcept { return false; }

  // Excludes every other thread of every server. kBusy with kLockTaken on timeout. This outlives
  // the lock.
  [[nodiscard]] Result<std::unique_ptr<PeerLock>> lock(const std::string& name,
                                                       Duration timeout = kLockTimeout);
  // Whether any live server, including this one, holds the lock. A concurrent query by another
  // server can cause a rare false positive.
  [[nodiscard]] Result<bool> is_locked(const std::string& name);

  // The handler runs when another server calls the topic, and may block. It also runs with an empty
  // text when calls may have been missed. Passing an empty function unsubscribes, and returns once
  // the handler is no longer running.
  using TopicHandler = std::function<void(const std::string& text)>;
  virtual void subscribe(const std::string& /*topic*/, TopicHandler /*handler*/) {}
  // Returns when every other server has replied. An unresponsive server is waited for and then
  // fenced, so use this for changes only, never for reads.
  [[nodiscard]] virtual Status call(const std::string& /*topic*/, const std::string& /*text*/) {
    return {};
  }

 protected:
  // Tries once to lock against the other servers. Null if one holds it. Called only if shared().
  [[nodiscard]] virtual Result<std::unique_ptr<PeerLock>> take(const std::string& /*name*/) {
    return std::unique_ptr<PeerLock>();
  }

 private:
  class Held;

  Mutex mutex_;
  std::condition_variable freed_;
  std::set<std::string> names_ GUARDED_BY(mutex_);  // locked by this server, or about to be
};

}  // namespace strata::worker
