// ReplyParser: matches the bytes that qemu-nbd sends to the commands in flight.
//
// It takes only what our commands can cause: a read is one chunk of data (NBD_CMD_FLAG_DF), and a
// block status is one extent (NBD_CMD_FLAG_REQ_ONE).
//
// Thread rule: one thread.
#pragma once

#include <array>
#include <cstdint>
#include <span>

#include "blockdev/device/block_device.h"
#include "blockdev/export/nbd/protocol.h"

namespace strata::qemu {

// One command and its reply. Its cookie is its index among those of the connection.
struct Exchange {
  nbd::Command command = nbd::Command::kRead;
  uint16_t flags = 0;
  uint64_t offset = 0;
  uint32_t length = 0;
  MutableBytes data = {};  // of a read or write
  bool awaited = false;    // it has been sent whole, and its reply has not ended
  bool answered = false;   // the chunk with its data or extent has come
  int32_t error = 0;       // 0 or -errno
  device::Extent extent = {};
};

class ReplyParser {
 public:
  // handshake: the bytes that must come first. Both outlive the parser.
  ReplyParser(std::span<Exchange> exchanges, Bytes handshake)
      : exchanges_(exchanges), handshake_(handshake) {}

  // Consumes input until a reply ends, and returns its exchange. Null: the input is used up, or
  // broken() is true.
  [[nodiscard]] Exchange* feed(Bytes& input) noexcept;
  // Where the next bytes belong, if they are the data of a read. What is received right there is
  // still fed, but not copied.
  [[nodiscard]] MutableBytes awaited_data() const noexcept { return data_; }
  [[nodiscard]] bool broken() const noexcept { return broken_; }

 private:
  static constexpr size_t kHeadBytesMax = nbd::kStructuredReplyBytes + 12;

  [[nodiscard]] size_t head_bytes_needed() const noexcept;
  [[nodiscard]] bool begin_reply() noexcept;
  [[nodiscard]] bool begin_chunk(Exchange& exchange) noexcept;
  [[nodiscard]] Exchange* end_chunk() noexcept;

  const std::span<Exchange> exchanges_;
  Bytes handshake_;
  // A reply's header, and the fields at the start of its payload.
  std::array<std::byte, kHeadBytesMax> head_{};
  size_t head_bytes_ = 0;
  Exchange* current_ = nullptr;  // null: within the head
  size_t payload_bytes_ = 0;     // left of the chunk; skipped unless they belong in data_
  MutableBytes data_;
  bool last_chunk_ = false;
  bool broken_ = false;
};

}  // namespace strata::qemu
