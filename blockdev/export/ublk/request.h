// Validates ublk requests and device settings from the kernel, and describes a disk to the kernel.
#pragma once

#include <cstdint>

#include "blockdev/device/block_device.h"
#include "blockdev/export/ublk/protocol.h"
#include "common/base/result.h"

namespace strata::ublk {

// The limits that requests are validated against.
struct DiskLimits {
  uint64_t device_bytes = 0;
  uint32_t request_bytes_max = kRequestBytesMax;
  device::Capabilities capabilities = {};
};

struct Validation {
  int32_t error = 0;      // 0, or the -errno to return
  bool past_end = false;  // the error is that it reaches past the end
};

// Validates a descriptor and, if it is valid, fills in `out` except for its buffer. The length of a
// read or write is then a multiple of the sector size, and within the limit.
[[nodiscard]] Validation validate(const IoDescriptor& descriptor, const DiskLimits& limits,
                                  device::IoRequest& out) noexcept;

// Maps a disk error to the kernel's result: "no space" and "not supported" are kept, and all others
// become an I/O error.
[[nodiscard]] int32_t to_kernel_error(int32_t error) noexcept;

// The ublk parameters of a disk, whose size is a multiple of the sector. zero_copy: the disk gets
// the kernel's pages as they are.
[[nodiscard]] Params params_of(const device::Geometry& geometry,
                               const device::Capabilities& capabilities, uint32_t request_bytes_max,
                               bool zero_copy = false) noexcept;

// kUnsupported, with the reason, if this server cannot serve the device that the kernel describes.
[[nodiscard]] Status check_info(const DeviceInfo& info);

}  // namespace strata::ublk
