// ublk::Device: serves a volume as /dev/ublkbN, with one thread and one io_uring per queue.
//
//   create    ADD_DEV, SET_PARAMS, every queue offers every tag, START_DEV
//   recover   START_USER_RECOVERY, the same, END_USER_RECOVERY: the device of a server that was
//             killed, or left it, goes on; the kernel reissues uncompleted requests
//   leave     in-flight requests complete; then the device waits for a server to recover it
//   end       STOP_DEV, DEL_DEV: the device is gone
//
// A reissued request may have been executed already. It writes the same bytes to the same offset,
// and the kernel has not yet acknowledged it. So a server may be killed between any two steps.
//
// A device of a server without CAP_SYS_ADMIN, and one of a kernel before 6.1, cannot be recovered:
// it ends with its server.
//
// Data transfer modes, fixed when the device is created:
//
//   zero copy  (Linux 6.16) with each request the kernel puts its pages into the table of buffers
//              of the queue's ring, and the disk's own operations take them from there. For a disk
//              that supports it; other requests, such as partial blocks, fall back to user copy.
//   copy       with the commands that fetch and commit a request the kernel copies between its
//              pages and a buffer of the slot's
//   user copy  (Linux 6.5) when it is told to, by a system call for each request: as earlier
//              versions made devices
//
// Thread rule: one call at a time.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "blockdev/device/export_table.h"
#include "blockdev/export/ublk/driver.h"
#include "blockdev/export/ublk/instruments.h"
#include "common/base/deadline.h"
#include "common/base/result.h"

namespace strata::ublk {

class QueueLoop;

inline constexpr Duration kIdleTime = std::chrono::seconds(2);

struct DeviceOptions {
  uint16_t queues = 1;  // 1 to kQueuesMax; the kernel gives as many as it has processors
  uint16_t depth = kQueueDepth;
  // Stored by the kernel, so that a later server recognizes the device as its own. Not 0.
  uint64_t identity = 0;
  bool user_copy = false;                // where the kernel has it
  bool zero_copy = true;                 // where the kernel and the disk can
  uint32_t sector_bytes = kSectorBytes;  // a power of two, up to the disk's preferred block
  // A queue releases its buffers after this long without a request.
  Duration idle_time = kIdleTime;
  // The kernel kills the server of an unprivileged device when a request takes this long.
  Duration request_timeout = std::chrono::seconds(30);
  // Called when the device has its number, before it appears. An error aborts the creation.
  std::function<Status(uint32_t number)> added = {};
};

class Device {
 public:
  // driver and instruments outlive the device. kUnsupported, kPermissionDenied as Driver's.
  [[nodiscard]] static Result<std::unique_ptr<Device>> create(
      Driver& driver, std::unique_ptr<device::ExportLease> lease, Instruments& instruments,
      const DeviceOptions& options);
  // Takes over the device with that number and identity. kNotFound if there is none, as after a
  // reboot, or if it is not recoverable, in which case its remains are removed. Any other error
  // leaves it waiting.
  [[nodiscard]] static Result<std::unique_ptr<Device>> recover(
      Driver& driver, uint32_t number, uint64_t identity,
      std::unique_ptr<device::ExportLease> lease, Instruments& instruments, Deadline deadline);
  // Whether there is such a device, whoever serves it.
  [[nodiscard]] static Result<bool> exists(Driver& driver, uint32_t number, uint64_t identity);
  // Removes such a device, which has no server; its waiting requests fail. OK if there is none.
  [[nodiscard]] static Status discard(Driver& driver, uint32_t number, uint64_t identity);
  ~Device();
  Device(const Device&) = delete;
  Device& operator=(const Device&) = delete;

  [[nodiscard]] uint32_t number() const noexcept { return info_.device; }
  [[nodiscard]] uint16_t queues() const noexcept { return info_.queues; }
  [[nodiscard]] bool recoverable() const noexcept;
  [[nodiscard]] bool zero_copy() const noexcept;
  // Tells the kernel the volume's current size. kUnsupported, with advice, if the kernel cannot
  // resize.
  [[nodiscard]] Status refresh();
  void leave();
  // Removes the device. Without `force`, a device in use gives kBusy and keeps running.
  [[nodiscard]] Status end(bool force);

 private:
  Device(Driver& driver, std::unique_ptr<device::ExportLease> lease, Instruments& instruments,
         const DeviceInfo& info);
  [[nodiscard]] Status start_queues(const DeviceOptions& options);

  Driver& driver_;
  std::unique_ptr<device::ExportLease> lease_;
  Instruments& instruments_;
  const DeviceInfo info_;
  uint64_t reported_sectors_ = 0;
  std::atomic<uint32_t> overdue_{0};  // see QueueLoop::Timing
  std::vector<std::unique_ptr<QueueLoop>> queues_;
};

// "/dev/ublkb0".
[[nodiscard]] std::string block_path(uint32_t number);

}  // namespace strata::ublk
