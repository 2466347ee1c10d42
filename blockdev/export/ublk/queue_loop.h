// QueueLoop: the thread that serves one ublk queue, passing the kernel's requests to the disk.
//
// Every tag is a slot, offered to the kernel whenever it does not hold a request. A commit and the
// next fetch are one command, and a turn of the loop sends all of them, and all requests to the
// disk, in one system call.
//
// The thread ends when the kernel has taken every tag back, or when it was asked to and the disk
// holds nothing; requests that arrive after that are left for the next server.
//
// Zero copy: the kernel registers a request's data in the ring's buffer table, and the disk gets
// its index. If the request is misaligned, or the disk returns EINVAL, the data is copied through
// the slot's buffer instead. Zero copy is switched off for a disk that refuses every request.
//
// Memory: each slot has a buffer, backed on first use and released when the queue is idle. That is
// safe only if it holds no unseen write data and no uncollected read data. With user copy the
// kernel moves data only on request; otherwise only while it runs the commands of a loop turn. So
// it is safe after a turn without arrivals or commits. Kernels before 6.4 may copy at any time, so
// there the memory is kept.
//
// Unprivileged devices: the kernel kills the whole server when a request times out. So limits and
// delays hold a request for 2/3 of the timeout at most, and one that the disk still has after 9/10
// is overdue: it fails with EIO. Until the disk has given it back every request to the device
// fails, so that a late write cannot land on newer data. Its tag goes on with a spare buffer.
//
// Thread rule: start, request_stop and the destructor on one thread outside.
#pragma once

#include <atomic>
#include <cstdint>
#include <future>
#include <memory>
#include <thread>
#include <vector>

#include "blockdev/device/block_device.h"
#include "blockdev/export/ublk/driver.h"
#include "blockdev/export/ublk/instruments.h"
#include "blockdev/export/ublk/request.h"
#include "common/base/deadline.h"
#include "common/base/thread_checker.h"
#include "common/runtime/ring/ring.h"

namespace strata::ublk {

class QueueLoop {
 public:
  struct Timing {
    Duration idle_time;              // a queue releases its memory after idling this long
    Duration request_timeout;        // the kernel's
    std::atomic<uint32_t>& overdue;  // overdue requests of the whole device; outlives the loop
  };
  // When it returns every tag is offered. disk and instruments outlive the loop. The device's info
  // has been checked.
  [[nodiscard]] static Result<std::unique_ptr<QueueLoop>> start(
      std::unique_ptr<QueueChannel> channel, const DeviceInfo& info, device::BlockDevice& disk,
      Instruments& instruments, const Timing& timing);
  ~QueueLoop();
  QueueLoop(const QueueLoop&) = delete;
  QueueLoop& operator=(const QueueLoop&) = delete;

  // Takes no more requests; those at the disk still complete.
  void request_stop() noexcept;

 private:
  struct Slot;
  struct Arrived : ring::Operation {
    Slot* slot = nullptr;
  };
  struct Slot : device::IoRequest {
    QueueLoop* loop = nullptr;
    Arrived arrived;
    TagData data;
    std::byte* spare = nullptr;  // a second buffer, on an unprivileged device
    SteadyTime started;
    uint32_t data_bytes = 0;  // the result of a successful read or write
    uint16_t tag = 0;
    device::Op requested_op = device::Op::kRead;
    bool flush_after = false;
    bool in_device = false;
    bool overdue = false;
  };

  QueueLoop(std::unique_ptr<QueueChannel> channel, const DeviceInfo& info,
            device::BlockDevice& disk, Instruments& instruments, const Timing& timing,
            std::unique_ptr<ring::Ring> ring);
  [[nodiscard]] Status make_slots();
  void run(std::promise<Status> ready);
  [[nodiscard]] Status offer_all() REQUIRES(own_thread_);
  void turn(Deadline until) REQUIRES(own_thread_);
  void arrived(Slot& slot, int32_t result) noexcept;
  void begin(Slot& slot) noexcept REQUIRES(own_thread_);
  void move_data(Slot& slot, bool no_buffer) noexcept REQUIRES(own_thread_);
  void copy(Slot& slot) noexcept REQUIRES(own_thread_);
  void submit(Slot& slot) noexcept REQUIRES(own_thread_);
  [[nodiscard]] bool refused_registered(Slot& slot, int32_t error) noexcept REQUIRES(own_thread_);
  void completed(Slot& slot, int32_t error) noexcept;
  void commit(Slot& slot, int32_t error) noexcept REQUIRES(own_thread_);
  void count(const Slot& slot, int32_t error) noexcept;
  void fail_overdue() noexcept REQUIRES(own_thread_);
  void give_memory_back() noexcept REQUIRES(own_thread_);
  [[nodiscard]] size_t memory_bytes() const noexcept {
    return slots_.size() * limits_.request_bytes_max * (unprivileged_ ? 2 : 1);
  }

  std::unique_ptr<ring::Ring> ring_;
  const std::unique_ptr<QueueChannel> channel_;
  device::BlockDevice& disk_;
  Instruments& instruments_;
  const bool user_copy_;
  const bool auto_buffers_;
  const bool gives_back_;
  const bool unprivileged_;
  const Timing timing_;
  ThreadChecker own_thread_;
  // The earliest time at which a request can become overdue.
  SteadyTime next_overdue_ GUARDED_BY(own_thread_) = SteadyTime::max();
  const uint32_t device_;  // its number, for the log
  DiskLimits limits_;
  std::unique_ptr<device::BlockQueue> block_ GUARDED_BY(own_thread_);
  std::vector<Slot> slots_;
  std::byte* memory_ = nullptr;                      // of all slots
  uint64_t used_bytes_ GUARDED_BY(own_thread_) = 0;  // bytes of memory_ used since its release
  // The alignment that zero-copy requests need; 0: zero copy is off.
  uint32_t registered_alignment_ GUARDED_BY(own_thread_) = 0;
  uint32_t refusals_ GUARDED_BY(own_thread_) = 0;  // consecutive refused zero-copy requests
  // No request has arrived or been committed since this was set.
  bool quiet_ GUARDED_BY(own_thread_) = true;
  uint32_t in_device_ GUARDED_BY(own_thread_) = 0;
  uint32_t offered_ GUARDED_BY(own_thread_) = 0;  // tags that the kernel has
  int32_t refused_ GUARDED_BY(own_thread_) = 0;
  std::atomic<bool> stop_{false};
  std::thread thread_;
};

}  // namespace strata::ublk
