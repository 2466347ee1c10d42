// CopierThrottle: pauses all copier threads of a snapshot together, when the Pacer says so.
//
// While no pause is due, copiers pass independently. Otherwise they block, and the pause begins
// when the last one arrives. Each waits with a chunk ready to store, so after the pause the chunks
// are stored together and share disk flushes.
//
// Thread rule: from any thread; pass blocks.
#pragma once

#include <condition_variable>
#include <functional>
#include <utility>

#include "blockdev/volume/snapshot/pacer.h"
#include "common/base/mutex.h"

namespace strata::snapshot {

class CopierThrottle {
 public:
  // use: samples the clients' activity.
  CopierThrottle(Pacer pacer, std::function<ClientActivity()> use)
      : use_(std::move(use)), pacer_(pacer) {}

  // Registers one copier. While it lives, a pause does not begin without it.
  class Copier {
   public:
    explicit Copier(CopierThrottle& throttle);
    ~Copier();
    Copier(const Copier&) = delete;
    Copier& operator=(const Copier&) = delete;
    void pass();

   private:
    CopierThrottle& throttle_;
  };

 private:
  const std::function<ClientActivity()> use_;
  Mutex mutex_;
  std::condition_variable changed_;
  Pacer pacer_ GUARDED_BY(mutex_);
  size_t copiers_ GUARDED_BY(mutex_) = 0;
  size_t waiting_ GUARDED_BY(mutex_) = 0;    // not 0: arriving copiers block
  uint64_t pauses_ GUARDED_BY(mutex_) = 0;   // that have ended
  bool pausing_ GUARDED_BY(mutex_) = false;  // one of the waiting copiers times the pause
};

}  // namespace strata::snapshot
