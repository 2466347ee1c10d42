// Driver: a narrow interface to the kernel's ublk_drv, so that the code above it can be tested on
// hosts without that driver.
//
// Thread rule: Driver from any thread; a QueueChannel on the thread of the ring that it is given,
// and always the same one: the kernel insists on it.
#pragma once

#include <cstdint>
#include <memory>

#include "blockdev/export/ublk/protocol.h"
#include "common/base/bytes.h"
#include "common/base/result.h"
#include "common/runtime/ring/ring.h"

namespace strata::ublk {

// Where a tag's data goes.
struct TagData {
  // Sized for the device's largest request. The kernel copies a write's data here before delivering
  // the request, and a read's data from here at the commit; with user copy it does neither.
  std::byte* memory = nullptr;
  // With kAutoBuffers: the data's index in the ring's buffer table while the request is in flight.
  uint32_t buffer = 0;
};

// One queue of a device: fetches requests and commits their results.
class QueueChannel {
 public:
  virtual ~QueueChannel() = default;
  // Offers the tag to the kernel: the first time, or together with the result of the request that
  // it held. `arrived` completes with 0 when a request has come, or with -errno when the device
  // takes the tag back. It must not move until then, or until the ring is gone.
  virtual void fetch(ring::Ring& ring, ring::Operation& arrived, uint16_t tag,
                     const TagData& data) noexcept = 0;
  // result: bytes read or written, or -errno.
  virtual void commit_and_fetch(ring::Ring& ring, ring::Operation& arrived, uint16_t tag,
                                int32_t result, const TagData& data) noexcept = 0;
  // The tag's request, once it has arrived.
  [[nodiscard]] virtual IoDescriptor descriptor(uint16_t tag) const noexcept = 0;
  // With user copy: a write's data from the kernel, a read's to it. 0 or -errno.
  [[nodiscard]] virtual int32_t copy_in(uint16_t tag, MutableBytes into) noexcept = 0;
  [[nodiscard]] virtual int32_t copy_out(uint16_t tag, Bytes from) noexcept = 0;
};

// Errors: kNotFound if there is no such device, kBusy and kPermissionDenied as said below.
class Driver {
 public:
  virtual ~Driver() = default;
  // The kernel's feature bits; 0 before Linux 6.5, where only a device's flags show them.
  [[nodiscard]] virtual uint64_t features() const noexcept = 0;
  // Creates a device with a number that the driver picks, and returns the settings that it granted.
  // kPermissionDenied if that needs root, or needs kUnprivileged.
  [[nodiscard]] virtual Result<DeviceInfo> add(const DeviceInfo& wanted) = 0;
  [[nodiscard]] virtual Result<DeviceInfo> info(uint32_t device) = 0;
  [[nodiscard]] virtual Status set_params(uint32_t device, const Params& params) = 0;
  // The device appears. Waits until every tag of every queue is offered.
  [[nodiscard]] virtual Status start(uint32_t device) = 0;
  // Flushes the kernel's cache and stops the device, which takes back every tag. kBusy while it is
  // mounted or opened exclusively; `force` stops it at once, and unwritten data is lost.
  [[nodiscard]] virtual Status stop(uint32_t device, bool force) = 0;
  // Frees its number. Waits until its queues are closed.
  [[nodiscard]] virtual Status remove(uint32_t device) = 0;
  // Begins recovery. kBusy until the kernel has noticed the exit of the previous server;
  // kInvalidArgument if an earlier recovery was begun and not ended.
  [[nodiscard]] virtual Status start_recovery(uint32_t device) = 0;
  // Resumes I/O. Waits like start().
  [[nodiscard]] virtual Status end_recovery(uint32_t device) = 0;
  [[nodiscard]] virtual Status update_size(uint32_t device, uint64_t sectors) = 0;
  // The queue of a device as add or info described it.
  [[nodiscard]] virtual Result<std::unique_ptr<QueueChannel>> open_queue(const DeviceInfo& device,
                                                                         uint16_t queue) = 0;
};

// Opens the real driver. kUnsupported or kPermissionDenied says what is missing, and names an
// alternative.
[[nodiscard]] Result<std::unique_ptr<Driver>> open_kernel_driver();

}  // namespace strata::ublk
