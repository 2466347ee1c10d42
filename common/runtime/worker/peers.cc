// Named locks: taken within this process first, then against the other servers.
#include "common/runtime/worker/peers.h"

#include <algorithm>
#include <thread>

#include "common/base/backoff.h"

namespace strata::worker {
namespace {

// A lock appears held briefly after its release, and while another server queries it.
constexpr Duration kLockGrace = std::chrono::milliseconds(300);
constexpr Backoff kLockPauses(std::chrono::milliseconds(4), std::chrono::milliseconds(100));

Error lock_taken() {
  return {Code::kBusy, kLockTaken, "another request is working on the same thing; try again"};
}

}  // namespace

class Peers::Held final : public PeerLock {
 public:
  Held(Peers& peers, std::string name) : peers_(peers), name_(std::move(name)) {}
  ~Held() override {
    everywhere.reset();
    const MutexLock lock(peers_.mutex_);
    peers_.names_.erase(name_);
    peers_.freed_.notify_all();
  }
  [[nodiscard]] bool held() const override { return !everywhere || everywhere->held(); }

  std::unique_ptr<PeerLock> everywhere;  // null for a server that is alone

 private:
  Peers& peers_;
  const std::string name_;
};

Result<std::unique_ptr<PeerLock>> Peers::lock(const std::string& name, Duration timeout) {
  const Deadline end = Deadline::after(shared() ? std::max(timeout, kLockGrace) : timeout);
  {
    UniqueLock lock(mutex_);
    const auto is_free = [&]() REQUIRES(mutex_) { return !names_.contains(name); };
    if (!freed_.wait_until(lock, end.when(), is_free)) return lock_taken();
    names_.insert(name);
  }
  auto held = std::make_unique<Held>(*this, name);
  for (Backoff pauses = kLockPauses; shared();) {
    TRY_ASSIGN(held->everywhere, take(name));
    if (held->everywhere) break;
    if (end.passed(std::chrono::steady_clock::now())) return lock_taken();
    std::this_thread::sleep_for(pauses.next());
  }
  return std::unique_ptr<PeerLock>(std::move(held));
}

Result<bool> Peers::is_locked(const std::string& name) {
  {
    const MutexLock lock(mutex_);
    if (names_.contains(name)) return true;
  }
  if (!shared()) return false;
  TRY_ASSIGN(const std::unique_ptr<PeerLock> taken, take(name));
  return taken == nullptr;
}

}  // namespace strata::worker
