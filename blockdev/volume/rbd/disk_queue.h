// DiskQueue: submits the requests of one ring to an RbdDisk.
//
// librbd completes requests on its own threads. They push each request onto a lock-free list and,
// only if the list was empty, signal an eventfd that the ring reads. So requests that complete
// together cost the ring's thread one completion.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>

#include "blockdev/device/block_device.h"
#include "blockdev/volume/rbd/rbd_functions.h"
#include "common/base/unique_fd.h"

namespace strata::rbd {

class RbdDisk;

class DiskQueue final : public device::BlockQueue {
 public:
  [[nodiscard]] static Result<std::unique_ptr<device::BlockQueue>> open(RbdDisk& disk,
                                                                        ring::Ring& ring);
  ~DiskQueue() override;
  DiskQueue(const DiskQueue&) = delete;
  DiskQueue& operator=(const DiskQueue&) = delete;

  void submit(device::IoRequest& request) noexcept override;
  // The request has ended, with 0 or -errno. Any thread.
  static void served(device::IoRequest& request, int32_t error) noexcept;

 private:
  struct Notifier : ring::Operation {
    DiskQueue* queue = nullptr;
    uint64_t count = 0;
  };
  DiskQueue(RbdDisk& disk, ring::Ring& ring, UniqueFd event_fd);
  static void done(rbd_completion_t completion, void* request) noexcept;
  static void tail_known(rados_completion_t completion, void* request) noexcept;
  // Whether the trim now waits for the length of its first object, after which it is sent.
  [[nodiscard]] bool query_tail(device::IoRequest& request) noexcept;
  void send(device::IoRequest& request) noexcept;
  void listen() noexcept;
  void take_served() noexcept;

  RbdDisk& disk_;
  const RbdFunctions& api_;
  ring::Ring& ring_;
  const UniqueFd event_fd_;
  Notifier notifier_;
  bool listening_ = false;
  uint32_t in_flight_ = 0;
  std::atomic<device::IoRequest*> served_{nullptr};  // by state.next_queued; the last one first
  std::atomic<uint32_t> notifying_{0};               // threads that may still use the eventfd
};

}  // namespace strata::rbd
