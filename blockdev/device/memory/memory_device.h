// MemoryDevice: a RAM disk, for tests and for measuring a protocol's overhead without disk cost.
// Nothing is persistent, even after a flush.
//
// Requests complete inside submit. Overlapping requests of different queues at the same time are
// applied in an unspecified order, byte by byte.
#pragma once

#include <atomic>
#include <memory>

#include "blockdev/device/block_device.h"

namespace strata::device {

class MemoryDevice final : public BlockDevice {
 public:
  // Pages start zeroed and are allocated on first write. kNoSpace if the memory is not available.
  [[nodiscard]] static Result<std::unique_ptr<MemoryDevice>> create(uint64_t size_bytes);
  ~MemoryDevice() override;
  MemoryDevice(const MemoryDevice&) = delete;
  MemoryDevice& operator=(const MemoryDevice&) = delete;

  [[nodiscard]] Geometry geometry() const noexcept override {
    return {.size_bytes = bytes_.size()};
  }
  [[nodiscard]] Capabilities capabilities() const noexcept override {
    return {.fast_zero = true, .cache = true};
  }
  [[nodiscard]] Result<std::unique_ptr<BlockQueue>> open_queue(ring::Ring& ring) override;
  // Resets the disk to zeroes. No queue may be open.
  void zero() noexcept;

 private:
  explicit MemoryDevice(MutableBytes bytes) noexcept : bytes_(bytes) {}
  MutableBytes bytes_;
  // Every request synchronizes on this at its start and end, so that a completed write is visible
  // to later requests on other queues (guarantee 1), also with weaker memory ordering than x86's.
  std::atomic<uint64_t> order_{0};
};

}  // namespace strata::device
