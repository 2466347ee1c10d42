// ExtentTeller: which parts of an image have objects, asked on a thread of its own, for librbd has
// no asynchronous call for it.
//
// Thread rule: ask() from any thread. The answer goes to the request's queue (disk_queue.h).
#pragma once

#include <condition_variable>
#include <span>
#include <thread>
#include <vector>

#include "blockdev/device/block_device.h"
#include "blockdev/rbd/image.h"
#include "common/base/mutex.h"

namespace strata::rbd {

class RbdDisk;

class ExtentTeller {
 public:
  explicit ExtentTeller(RbdDisk& disk) noexcept : disk_(disk) {}
  // Every request has been answered.
  ~ExtentTeller();
  ExtentTeller(const ExtentTeller&) = delete;
  ExtentTeller& operator=(const ExtentTeller&) = delete;

  void ask(device::IoRequest& request) noexcept;

 private:
  void run() noexcept;
  [[nodiscard]] int32_t answer(device::IoRequest& request) noexcept;

  RbdDisk& disk_;
  Mutex mutex_;
  std::condition_variable changed_;
  // Linked by state.next_queued; the last one asked first.
  device::IoRequest* first_ GUARDED_BY(mutex_) = nullptr;
  bool stopping_ GUARDED_BY(mutex_) = false;
  std::thread thread_ GUARDED_BY(mutex_);  // begun by the first request
};

// Describes [offset, offset + length), of which only the ranges hold data, as far as `into` has
// room; how many extents it took. The ranges are ascending and not empty.
[[nodiscard]] size_t describe_extents(uint64_t offset, uint64_t length,
                                      const std::vector<volume::ByteRange>& data,
                                      std::span<device::Extent> into) noexcept;

}  // namespace strata::rbd
