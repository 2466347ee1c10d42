// Validates every NBD request against its export, and maps device errors to NBD errors.
#pragma once

#include <cstdint>
#include <string_view>

#include "blockdev/device/block_device.h"
#include "blockdev/export/nbd/protocol.h"

namespace strata::nbd {

// The transmission flags that the handshake advertises for the export.
[[nodiscard]] uint16_t transmission_flags(const device::Capabilities& capabilities,
                                          const Session& session) noexcept;

struct Validation {
  uint32_t error = 0;                 // an NBD error value; 0: serve it
  std::string_view problem{};         // why, for people; static storage
  bool past_end = false;              // refused because the range does not lie inside the device
  uint64_t payload_bytes = 0;         // that follow the header, to receive or, if refused, to drain
  bool disconnect = false;            // NBD_CMD_DISC; it gets no reply
  bool status_payload = false;        // a block status whose length is in its payload
  device::Op op = device::Op::kRead;  // if error is 0
};

// The longest payload of a block status: the effect's length and the one context that there is.
inline constexpr uint64_t kStatusPayloadMax = 12;

// After error 0 the range lies inside the device, is not empty for anything but a flush, is not
// longer than kPayloadBytesMax for reads and writes, and every flag is one that was advertised. A
// block status with status_payload has no range yet: validate_status_payload() finds it.
[[nodiscard]] Validation validate(const RequestHeader& header, uint64_t size_bytes,
                                  const device::Capabilities& capabilities,
                                  const Session& session) noexcept;

// Finishes validating a block status with a payload. Sets header.length to that of the range.
[[nodiscard]] Validation validate_status_payload(RequestHeader& header, Bytes payload,
                                                 uint64_t size_bytes) noexcept;

// For the log: "write"; "unknown" for a number that stands for no command.
[[nodiscard]] std::string_view command_name(uint16_t command) noexcept;

// The NBD error value for a device's -errno (or 0).
[[nodiscard]] uint32_t to_nbd_error(int32_t device_error) noexcept;

}  // namespace strata::nbd
