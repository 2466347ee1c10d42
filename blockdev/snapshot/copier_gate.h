// CopierGate: where the copiers of a snapshot pause together, as a Pace says.
//
// While no pause is due they pass without waiting for each other. Else the gate closes, and the
// pause begins when the last one has arrived. Each waits with a chunk that is ready to be stored,
// so after the pause all are stored at once and share the flushes of the disk.
//
// Thread rule: from any thread; pass blocks.
#pragma once

#include <condition_variable>
#include <functional>
#include <utility>

#include "blockdev/snapshot/pace.h"
#include "common/base/mutex.h"

namespace strata::snapshot {

class CopierGate {
 public:
  // use: what the clients have done up to now.
  CopierGate(Pace pace, std::function<ClientUse()> use) : use_(std::move(use)), pace_(pace) {}

  // One copier. The others wait for it at a closed gate for as long as this lives.
  class Copier {
   public:
    explicit Copier(CopierGate& gate);
    ~Copier();
    Copier(const Copier&) = delete;
    Copier& operator=(const Copier&) = delete;
    void pass();

   private:
    CopierGate& gate_;
  };

 private:
  const std::function<ClientUse()> use_;
  Mutex mutex_;
  std::condition_variable changed_;
  Pace pace_ GUARDED_BY(mutex_);
  size_t copiers_ GUARDED_BY(mutex_) = 0;
  size_t waiting_ GUARDED_BY(mutex_) = 0;    // not 0: the gate is closed
  uint64_t pauses_ GUARDED_BY(mutex_) = 0;   // that have ended
  bool pausing_ GUARDED_BY(mutex_) = false;  // one of those who wait times the pause
};

}  // namespace strata::snapshot
