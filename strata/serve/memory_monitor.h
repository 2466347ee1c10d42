// MemoryMonitor: reconciles the MemoryAccount with the process's real memory use.
//
// Requests reserve their memory in the account, but caches, index tables and the allocator's free
// lists can only be measured. They are reported to the account twice a second, and when the process
// is idle or near its limit the allocator gives back what is free.
//
// Thread rule: made and destroyed by one thread; it has a thread of its own.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <thread>

#include "common/base/memory_account.h"
#include "common/base/mutex.h"

namespace strata::app {

class MemoryMonitor {
 public:
  // expected_bytes: what caches and the like will take once they are full. The account outlives
  // this.
  MemoryMonitor(MemoryAccount& account, uint64_t expected_bytes);
  ~MemoryMonitor();
  MemoryMonitor(const MemoryMonitor&) = delete;
  MemoryMonitor& operator=(const MemoryMonitor&) = delete;

 private:
  void work();
  void poll();

  MemoryAccount& account_;
  const uint64_t expected_bytes_;
  Mutex mutex_;
  std::condition_variable changed_;
  bool stopping_ GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace strata::app
