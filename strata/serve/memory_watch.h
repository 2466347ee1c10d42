// MemoryWatch: holds the account of all memory against what the process really has.
//
// Requests take what they hold from the account; caches, tables of the index and what the allocator
// keeps between two uses are only seen from outside. Twice a second the account is told of them,
// and when the process is idle or near its limit the allocator gives back what is free.
//
// Thread rule: made and destroyed by one thread; it has a thread of its own.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <thread>

#include "common/base/memory_account.h"
#include "common/base/mutex.h"

namespace strata::roof {

class MemoryWatch {
 public:
  // expected_bytes: what caches and the like will take once they are full. The account outlives
  // this.
  MemoryWatch(MemoryAccount& account, uint64_t expected_bytes);
  ~MemoryWatch();
  MemoryWatch(const MemoryWatch&) = delete;
  MemoryWatch& operator=(const MemoryWatch&) = delete;

 private:
  void work();
  void look();

  MemoryAccount& account_;
  const uint64_t expected_bytes_;
  Mutex mutex_;
  std::condition_variable changed_;
  bool stopping_ GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace strata::roof
