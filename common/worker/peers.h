// Peers: what the servers of one store need to work side by side: locks by name, and calls to the
// others. This class is a server that is alone; objstore/cluster extends it to those of a pool.
//
// A lock is held while its server lives: that of a killed one is free within 30 seconds, and at
// once where the server was alone. So work that holds a lock is known to go on, and whoever gets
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
inline constexpr std::chrono::seconds kLockPatience{45};
// Of the kBusy that says that somebody else has the lock.
inline constexpr std::string_view kLockTaken = "lock_taken";

// Given back by its destructor, on any thread.
class PeerLock {
 public:
  virtual ~PeerLock() = default;
  // False once another server may have it: this one stood still, or was cut off from the store.
  [[nodiscard]] virtual bool held() const = 0;
};

// Before the last step of work that the lock stands for. Null: the work has none.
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

  // Excludes every other thread of every server. kBusy with kLockTaken when the patience is over.
  // This outlives the lock.
  [[nodiscard]] Result<std::unique_ptr<PeerLock>> lock(const std::string& name,
                                                       Duration patience = kLockPatience);
  // Whether a living server has it, this one too. Rarely true because another one is asking.
  [[nodiscard]] Result<bool> is_locked(const std::string& name);

  // What this server does when another one calls the topic; it may block. It is also called with an
  // empty text when calls may have been missed. An empty function takes it back, and returns when
  // it runs no more.
  using Answer = std::function<void(const std::string& text)>;
  virtual void answer(const std::string& /*topic*/, Answer /*answer*/) {}
  // Returns when every other server has answered. One that is silent is waited for, and then cut
  // off from the store: so this is for changes, never for a look.
  [[nodiscard]] virtual Status call(const std::string& /*topic*/, const std::string& /*text*/) {
    return {};
  }

 protected:
  // One attempt, against the other servers only. Null: one of them has it. Only where shared().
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
