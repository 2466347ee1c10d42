// FirstWrites: the writes to a disk whose lock was put off (writer_lock.h). They wait on a thread
// that takes the lock, and then go back to their queue.
//
// Thread rule: from any thread. The disk outlives this.
#pragma once

#include <thread>
#include <vector>

#include "blockdev/device/block_device.h"
#include "common/base/mutex.h"

namespace strata::rbd {

class RbdDisk;

class FirstWrites {
 public:
  explicit FirstWrites(RbdDisk& disk) : disk_(disk) {}
  // No request waits any more.
  ~FirstWrites();
  FirstWrites(const FirstWrites&) = delete;
  FirstWrites& operator=(const FirstWrites&) = delete;

  // DiskQueue::served gets the request: with 0 when the lock is held, -EPERM if another gateway
  // keeps it.
  void hold(device::IoRequest& request) noexcept;

 private:
  void run() noexcept;

  RbdDisk& disk_;
  Mutex mutex_;
  std::vector<device::IoRequest*> waiting_ GUARDED_BY(mutex_);  // not empty: the thread runs
  std::thread thread_ GUARDED_BY(mutex_);
};

}  // namespace strata::rbd
