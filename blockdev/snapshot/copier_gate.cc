// CopierThrottle: gathers the copiers and times their pause.
#include "blockdev/snapshot/copier_gate.h"

#include <thread>

namespace strata::snapshot {

CopierGate::Copier::Copier(CopierGate& gate) : gate_(gate) {
  const MutexLock lock(gate_.mutex_);
  ++gate_.copiers_;
}

CopierGate::Copier::~Copier() {
  const MutexLock lock(gate_.mutex_);
  --gate_.copiers_;
  gate_.changed_.notify_all();
}

void CopierGate::Copier::pass() {
  UniqueLock lock(gate_.mutex_);
  if (gate_.waiting_ == 0 && !gate_.pace_.pause_is_due(gate_.use_())) return;
  ++gate_.waiting_;
  const uint64_t pauses = gate_.pauses_;
  gate_.changed_.wait(lock, [&]() REQUIRES(gate_.mutex_) {
    return gate_.pauses_ != pauses || (gate_.waiting_ == gate_.copiers_ && !gate_.pausing_);
  });
  if (gate_.pauses_ != pauses) return;
  gate_.pausing_ = true;
  const Duration pause = gate_.pace_.begin_pause(gate_.use_());
  lock.unlock();
  std::this_thread::sleep_for(pause);
  lock.lock();
  gate_.pace_.end_pause(gate_.use_());
  gate_.pausing_ = false;
  gate_.waiting_ = 0;
  ++gate_.pauses_;
  gate_.changed_.notify_all();
}

}  // namespace strata::snapshot
