// Decodes a front end's vhost-user messages, and rejects malformed ones.
//
// Checks that need session state are not made here. Decoding allocates nothing.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "blockdev/export/vhost_user/protocol.h"
#include "common/base/bytes.h"

namespace strata::vhost_user {

// A decoded message. Members that its kind does not use are zero.
struct Request {
  Message kind = Message::kGetFeatures;
  bool need_reply = false;
  uint64_t number = 0;  // features, or a ring's number with the kNoFd bit
  uint32_t ring = 0;    // below kQueuesMax
  VringState state;
  VringAddress address;
  std::span<const std::byte> regions;  // count of MemoryRegion, by region()
  uint32_t region_count = 0;
  ConfigRange config;  // GET_CONFIG: its size is 0 if the range does not exist
  Bytes config_bytes;  // of a SET_CONFIG
  InflightDescription inflight;
  uint32_t payload_bytes = 0;

  [[nodiscard]] MemoryRegion region(uint32_t index) const noexcept;
};

// Returns an empty string, or the header's defect, after which the stream's framing is lost.
[[nodiscard]] std::string_view check_header(const MessageHeader& header) noexcept;

// payload: header.size bytes, which `out` points into. fds: the number of descriptors received.
// Returns an empty string, or why the message is refused.
[[nodiscard]] std::string_view decode(const MessageHeader& header, Bytes payload, size_t fds,
                                      Request& out) noexcept;

// Its name, for the log.
[[nodiscard]] std::string_view name_of(uint32_t request) noexcept;

}  // namespace strata::vhost_user
