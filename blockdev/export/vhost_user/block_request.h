// Parses a descriptor chain as a virtio-blk request, and validates it against the disk.
// Source: VIRTIO 1.2, 5.2.6.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "blockdev/device/block_device.h"
#include "blockdev/export/vhost_user/chain.h"
#include "blockdev/export/vhost_user/protocol.h"

namespace strata::vhost_user {

// Limits on one range of a discard or write zeroes, advertised to the guest driver.
inline constexpr uint32_t kDiscardSectorsMax = uint32_t{1} << 22;      // 2 GiB
inline constexpr uint32_t kWriteZeroesSectorsMax = uint32_t{1} << 18;  // 128 MiB
inline constexpr uint64_t kRequestBytesMax = uint64_t{1} << 30;

struct BlockRequest {
  BlockHeader header;
  std::byte* status = nullptr;  // the status byte in guest memory
  uint64_t data_bytes = 0;      // in the direction that the request type uses
  uint64_t writable_bytes = 0;  // all that the device may write, the status included
};

// Removes the header from the front of the chain and the status byte from its end, leaving the data
// segments in the direction that the request type uses. Returns an empty string, or the problem:
// then no status can be reported to the guest.
[[nodiscard]] std::string_view parse_block_request(Chain& chain, BlockRequest& out) noexcept;

// The result of validation: the operation to run, or the status to fail with.
struct BlockValidation {
  uint8_t status = kStatusOk;  // anything else fails the request
  bool is_get_id = false;
  bool past_end = false;  // refused only because it goes beyond the end: the disk may have grown
  device::Op op = device::Op::kRead;
  uint64_t offset = 0;  // bytes; of reads and writes
};
[[nodiscard]] BlockValidation validate(const BlockRequest& request, uint64_t device_bytes,
                                       const device::Capabilities& capabilities) noexcept;

// The ranges of a discard or write zeroes, copied and validated.
struct BlockRanges {
  std::array<BlockRange, kRangesMax> ranges;
  uint32_t count = 0;
};
// Returns kStatusOk, or the status to fail with. `past_end` as above.
[[nodiscard]] uint8_t validate_ranges(const Chain& data, uint64_t data_bytes, device::Op op,
                                      uint64_t device_bytes, BlockRanges& out,
                                      bool& past_end) noexcept;

// Maps a device's -errno to a virtio-blk status.
[[nodiscard]] uint8_t status_of(int32_t device_error) noexcept;

}  // namespace strata::vhost_user
