// Connection: parses NBD requests, receives their payloads and submits them to the device.

#include <algorithm>
#include <cstring>

#include "blockdev/export/nbd/connection.h"
#include "common/base/log.h"

namespace strata::nbd {
namespace {

// The longest payload of a refused request that is read and dropped: all that a request without
// extended headers can announce. A longer one ends the connection.
constexpr uint64_t kRefusedPayloadMax = UINT32_MAX;
// Refusals logged per connection; the rest appear only in the metrics.
constexpr uint32_t kRefusalsLogged = 16;
// Extents of one block status; a client asks again for the rest.
constexpr size_t kExtentsMax = 1024;

}  // namespace

void Connection::parse() noexcept {
  turn_known_ = false;
  while (state_ == State::kTransmission) {
    if (receiving_ != nullptr) {
      if (!take_payload()) return;
    } else if (drain_bytes_ > 0) {
      const uint64_t dropped = std::min<uint64_t>(drain_bytes_, available());
      drain_bytes_ -= dropped;
      receive_begin_ += dropped;
      if (drain_bytes_ > 0) return;
      reply_with_error(*refused_.slot, refused_.error, refused_.problem);
    } else if (available() < request_bytes_ || !take_request()) {
      return;
    }
  }
}

// True when the payload is complete and the request has been started.
bool Connection::take_payload() noexcept {
  Slot& slot = *receiving_;
  const uint64_t bytes =
      std::min<uint64_t>(slot.buffer.size() - slot.payload_received, available());
  std::memcpy(slot.buffer.data() + slot.payload_received, receive_buffer_.get() + receive_begin_,
              bytes);
  slot.payload_received += bytes;
  receive_begin_ += bytes;
  if (slot.payload_received < slot.buffer.size()) return false;
  receiving_ = nullptr;
  if (slot.op == device::Op::kBlockStatus) {
    start_status(slot);
  } else {
    submit(slot);
  }
  return true;
}

std::optional<RequestHeader> Connection::decode() const noexcept {
  const std::byte* const at = receive_buffer_.get() + receive_begin_;
  if (session_.extended) {
    return decode_extended_request(
        std::span<const std::byte, kExtendedRequestBytes>(at, kExtendedRequestBytes));
  }
  return decode_request(std::span<const std::byte, kRequestBytes>(at, kRequestBytes));
}

// Rereads the device size. Called only when a request is past the known end.
bool Connection::has_grown() noexcept {
  const uint64_t now = lease_->device().geometry().size_bytes;
  return now > std::exchange(device_bytes_, std::max(now, device_bytes_));
}

// Takes the header at the front of the receive buffer. False: it waits for a slot, a buffer or its
// turn, or the connection goes no further.
bool Connection::take_request() noexcept {
  const std::optional<RequestHeader> header = decode();
  if (!header) {
    close("bad request magic");
    return false;
  }
  Validation validation = validate(*header, device_bytes_, capabilities_, session_);
  if (validation.past_end && has_grown()) {
    validation = validate(*header, device_bytes_, capabilities_, session_);
  }
  if (validation.disconnect) {
    drain();
    return false;
  }
  if (free_ == nullptr) return false;
  if (validation.error != 0) return refuse(*header, validation);
  if (discards_replies_ &&
      (validation.op == device::Op::kRead || validation.op == device::Op::kCache)) {
    context_.buffers.withdraw(quota_);
    receive_begin_ += request_bytes_;
    return true;
  }
  if (!has_turn(*header, validation.op)) {
    // The connection that it waits for may be queued behind it for a buffer.
    context_.buffers.withdraw(quota_);
    return false;
  }
  uint64_t bytes = 0;
  if (validation.op == device::Op::kRead || validation.op == device::Op::kWrite)
    bytes = header->length;
  if (validation.op == device::Op::kBlockStatus) bytes = kExtentsMax * sizeof(device::Extent);
  const BufferQuota::Buffer memory = take_buffer(bytes);
  if (bytes > 0 && memory.data == nullptr) return false;
  receive_begin_ += request_bytes_;
  Slot& slot = *take_slot();
  slot.cookie = header->cookie;
  slot.offset = header->offset;
  slot.op = validation.op;
  slot.memory = memory;
  took_turn(slot);
  start(slot, *header, validation);
  return true;
}

bool Connection::refuse(const RequestHeader& header, const Validation& validation) noexcept {
  if (validation.payload_bytes > kRefusedPayloadMax) {
    close("a payload longer than any limit");
    return false;
  }
  receive_begin_ += request_bytes_;
  Slot& slot = *take_slot();
  slot.cookie = header.cookie;
  slot.offset = header.offset;
  slot.op = validation.op;
  refuse_slot(slot, header, validation);
  return true;
}

// Replies only after the payload is drained: clients send a whole payload before they read, and may
// drop the connection if the reply comes early.
void Connection::refuse_slot(Slot& slot, const RequestHeader& header,
                             const Validation& validation) noexcept {
  record_refusal(header, validation);
  drain_bytes_ = validation.payload_bytes;
  if (drain_bytes_ == 0) return reply_with_error(slot, validation.error, validation.problem);
  refused_ = {.slot = &slot, .error = validation.error, .problem = validation.problem};
}

void Connection::record_refusal(const RequestHeader& header,
                                const Validation& validation) noexcept {
  context_.instruments.refused_requests.add();
  if (refusals_ == kRefusalsLogged) return;
  ++refusals_;
  log::warning("nbd.request_refused", {{"connection", id_},
                                       {"export", use_->name()},
                                       {"command", command_name(header.command)},
                                       {"offset", header.offset},
                                       {"length", header.length},
                                       {"reason", validation.problem},
                                       {"last_logged", refusals_ == kRefusalsLogged}});
}

void Connection::start(Slot& slot, const RequestHeader& header,
                       const Validation& validation) noexcept {
  slot.length = header.length;
  slot.flags = header.flags;
  slot.fua = (header.flags & kFlagFua) != 0;
  slot.may_punch = (header.flags & kFlagNoHole) == 0;
  slot.fast_only = (header.flags & kFlagFastZero) != 0;
  const bool has_buffer = slot.memory.data != nullptr && slot.op != device::Op::kBlockStatus;
  slot.buffer = has_buffer ? MutableBytes(slot.memory.data, header.length) : MutableBytes();
  slot.payload_received = 0;
  if (validation.status_payload) {
    slot.buffer = MutableBytes(slot.memory.data, validation.payload_bytes);
  }
  if (validation.payload_bytes > 0) {
    receiving_ = &slot;
  } else if (slot.op == device::Op::kBlockStatus) {
    start_status(slot);
  } else {
    submit(slot);
  }
}

void Connection::start_status(Slot& slot) noexcept {
  if ((slot.flags & kFlagPayload) != 0) {
    RequestHeader header{.offset = slot.offset, .length = slot.length};
    Validation validation = validate_status_payload(header, slot.buffer, device_bytes_);
    if (validation.past_end && has_grown()) {
      validation = validate_status_payload(header, slot.buffer, device_bytes_);
    }
    if (validation.error != 0) {
      header.command = static_cast<uint16_t>(Command::kBlockStatus);
      record_refusal(header, validation);
      return reply_with_error(slot, validation.error, validation.problem);
    }
    slot.length = header.length;
  }
  slot.extents = {reinterpret_cast<device::Extent*>(slot.memory.data),
                  (slot.flags & kFlagOne) != 0 ? 1 : kExtentsMax};
  slot.extent_count = 0;
  if (capabilities_.block_status) return submit(slot);
  // A device without block status reports everything as data.
  slot.extents[0] = {slot.length, false, false};
  slot.extent_count = 1;
  slot.started = context_.now;
  ++in_device_;
  completed(slot, 0);
}

void Connection::submit(Slot& slot) noexcept {
  slot.started = context_.now;
  slot.error_offset = slot.offset;
  ++in_device_;
  queue_->submit(slot);
}

void Connection::completed(Slot& slot, int32_t error) noexcept {
  --in_device_;
  if (writer_ != nullptr) writer_->clear(change_index(slot));
  Instruments& instruments = context_.instruments;
  const Instruments::PerOp& op = instruments.of(slot.op);
  op.requests->add();
  op.seconds->observe(std::chrono::steady_clock::now() - slot.started);
  context_.pumps.add(*this);
  if (error != 0) {
    op.errors->add();
    return reply_with_device_error(slot, error);
  }
  switch (slot.op) {
    case device::Op::kRead:
      instruments.read_bytes.add(slot.buffer.size());
      return reply_to_read(slot);
    case device::Op::kBlockStatus:
      return reply_to_block_status(slot);
    case device::Op::kWrite:
      instruments.written_bytes.add(slot.buffer.size());
      [[fallthrough]];
    default:
      return reply_success(slot);
  }
}

// Without data if the request needs none, or must wait for it.
BufferQuota::Buffer Connection::take_buffer(uint64_t bytes) noexcept {
  if (bytes == 0) return {};
  if (quota_.held() + BufferPool::occupied(bytes) > context_.options.buffer_bytes_max) return {};
  return context_.buffers.take(quota_, bytes);
}

void Connection::free_buffers(Slot& slot) noexcept {
  BufferQuota& buffers = context_.buffers;
  if (slot.memory.data != nullptr) buffers.give_back(quota_, std::exchange(slot.memory, {}));
  if (slot.chunks != nullptr) {
    buffers.give_back_from_reply(std::exchange(slot.chunks, nullptr), kChunkMemoryBytes);
  }
}

Connection::Slot* Connection::take_slot() noexcept {
  Slot* const slot = free_;
  free_ = std::exchange(slot->next, nullptr);
  ++slots_taken_;
  context_.busy_poll.request_begun();
  return slot;
}

void Connection::free_slot(Slot& slot) noexcept {
  free_buffers(slot);
  slot.next = std::exchange(free_, &slot);
  --slots_taken_;
  context_.busy_poll.requests_ended(1);
}

}  // namespace strata::nbd
