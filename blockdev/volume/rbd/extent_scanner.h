// ExtentScanner: serves block-status requests for an RBD image on its own thread, because librbd
// has no asynchronous call for them.
//
// Thread rule: submit() from any thread. The response goes to the request's queue (disk_queue.h).
#pragma once

#include <condition_variable>
#include <span>
#include <thread>
#include <vector>

#include "blockdev/device/block_device.h"
#include "blockdev/volume/rbd/image.h"
#include "common/base/mutex.h"

namespace strata::rbd {

class RbdDisk;

class ExtentScanner {
 public:
  explicit ExtentScanner(RbdDisk& disk) noexcept : disk_(disk) {}
  // All requests must have completed.
  ~ExtentScanner();
  ExtentScanner(const ExtentScanner&) = delete;
  ExtentScanner& operator=(const ExtentScanner&) = delete;

  void submit(device::IoRequest& request) noexcept;

 private:
  void run() noexcept;
  [[nodiscard]] int32_t scan(device::IoRequest& request) noexcept;

  RbdDisk& disk_;
  Mutex mutex_;
  std::condition_variable changed_;
  // Linked by state.next_queued, newest first.
  device::IoRequest* first_ GUARDED_BY(mutex_) = nullptr;
  bool stopping_ GUARDED_BY(mutex_) = false;
  std::thread thread_ GUARDED_BY(mutex_);  // begun by the first request
};

// Fills `into` with as many extents of [offset, offset + length) as fit, and returns their number.
// data: the allocated ranges, ascending, none of them empty.
[[nodiscard]] size_t describe_extents(uint64_t offset, uint64_t length,
                                      const std::vector<volume::ByteRange>& data,
                                      std::span<device::Extent> into) noexcept;

}  // namespace strata::rbd
