// DeferredWrites: holds the writes to a disk whose lock was deferred (writer_lock.h). A thread
// acquires the lock, then returns them to their queues.
//
// Thread rule: from any thread. The disk outlives this.
#pragma once

#include <thread>
#include <vector>

#include "blockdev/device/block_device.h"
#include "common/base/mutex.h"

namespace strata::rbd {

class RbdDisk;

class DeferredWrites {
 public:
  explicit DeferredWrites(RbdDisk& disk) : disk_(disk) {}
  // No request may still be waiting.
  ~DeferredWrites();
  DeferredWrites(const DeferredWrites&) = delete;
  DeferredWrites& operator=(const DeferredWrites&) = delete;

  // DiskQueue::served gets the request: with 0 when the lock is held, -EPERM if a peer keeps it.
  void hold(device::IoRequest& request) noexcept;

 private:
  void run() noexcept;

  RbdDisk& disk_;
  Mutex mutex_;
  std::vector<device::IoRequest*> waiting_ GUARDED_BY(mutex_);  // not empty: the thread runs
  std::thread thread_ GUARDED_BY(mutex_);
};

}  // namespace strata::rbd
