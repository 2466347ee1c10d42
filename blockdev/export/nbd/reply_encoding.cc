// Connection: encodes NBD replies, simple or in structured chunks.

#include <algorithm>
#include <cstring>
#include <new>

#include "blockdev/export/nbd/connection.h"

namespace strata::nbd {
namespace {

// Granularity of zero detection. A run of zeroes is sent as a hole chunk of a few bytes.
constexpr size_t kHoleBytes = 4096;
constexpr size_t kChunkHeaderBytesMax = kExtendedReplyBytes + 12;

bool is_zero(Bytes bytes) noexcept {
  // Fast path: non-zero data usually shows in the first bytes.
  std::byte first{};
  constexpr size_t kWord = 8;
  const size_t head = std::min(bytes.size(), kWord);
  for (size_t i = 0; i < head; ++i) first |= bytes[i];
  if (first != std::byte{0}) return false;
  return bytes.size() <= kWord ||
         std::memcmp(bytes.data(), bytes.data() + kWord, bytes.size() - kWord) == 0;
}

// The length of the leading run of pieces that are all zero, or all non-zero.
size_t run_of(Bytes bytes, bool& zero) noexcept {
  zero = is_zero(bytes.first(std::min(bytes.size(), kHoleBytes)));
  size_t length = kHoleBytes;
  while (length < bytes.size() &&
         is_zero(bytes.subspan(length, std::min(kHoleBytes, bytes.size() - length))) == zero) {
    length += kHoleBytes;
  }
  return std::min(length, bytes.size());
}

std::string_view problem_of(uint32_t error) noexcept {
  switch (error) {
    case kErrorPermission:
      return "the disk refused: it is read-only";
    case kErrorNoMemory:
      return "the server has no memory for this request now";
    case kErrorNoSpace:
      return "no space is left on the disk";
    case kErrorNotSupported:
      return "not supported for this range";
    case kErrorShutdown:
      return "the volume is being taken out of service";
    default:
      return "the disk failed; see the server's log";
  }
}

}  // namespace

void Connection::reply_success(Slot& slot) noexcept {
  slot.reply_bytes = kSimpleReplyBytes;
  if (session_.extended) {
    slot.reply_bytes = static_cast<uint32_t>(encode_chunk(
        slot.reply.data(), true, kChunkDone, Chunk::kNone, slot.cookie, slot.offset, 0));
  } else {
    // A simple reply is shorter than a chunk, and allowed for every command that returns no data.
    encode_simple_reply(std::span(slot.reply).first<kSimpleReplyBytes>(), 0, slot.cookie);
  }
  slot.body_bytes = 0;
  slot.part_count = 0;
  push_reply(slot);
}

void Connection::reply_with_error(Slot& slot, uint32_t error, std::string_view problem) noexcept {
  encode_error(slot, error, problem, nullptr);
}

void Connection::reply_with_device_error(Slot& slot, int32_t device_error) noexcept {
  const uint32_t error = to_nbd_error(device_error);
  const bool has_offset = slot.op == device::Op::kRead;
  encode_error(slot, error, problem_of(error), has_offset ? &slot.error_offset : nullptr);
}

// Chunk: error (32), length of the text (16), the text, and the error's offset (64) if known.
void Connection::encode_error(Slot& slot, uint32_t error, std::string_view problem,
                              const uint64_t* error_offset) noexcept {
  slot.body_bytes = 0;
  slot.part_count = 0;
  if (!session_.structured) {
    slot.reply_bytes = kSimpleReplyBytes;
    encode_simple_reply(std::span(slot.reply).first<kSimpleReplyBytes>(), error, slot.cookie);
    return push_reply(slot);
  }
  const std::string_view text = problem.substr(0, kProblemBytesMax);
  const size_t payload = 6 + text.size() + (error_offset != nullptr ? sizeof(uint64_t) : 0);
  const Chunk type = error_offset != nullptr ? Chunk::kErrorOffset : Chunk::kError;
  std::byte* at = slot.reply.data();
  at += encode_chunk(at, session_.extended, kChunkDone, type, slot.cookie, slot.offset, payload);
  store_big(at, error);
  store_big(at + 4, static_cast<uint16_t>(text.size()));
  std::memcpy(at + 6, text.data(), text.size());
  at += 6 + text.size();
  if (error_offset != nullptr) {
    store_big(at, *error_offset);
    at += sizeof(uint64_t);
  }
  slot.reply_bytes = static_cast<uint32_t>(at - slot.reply.data());
  push_reply(slot);
}

void Connection::reply_to_read(Slot& slot) noexcept {
  slot.body_bytes = slot.buffer.size();
  slot.part_count = 0;
  if (!session_.structured) {
    slot.reply_bytes = kSimpleReplyBytes;
    encode_simple_reply(std::span(slot.reply).first<kSimpleReplyBytes>(), 0, slot.cookie);
    return push_reply(slot);
  }
  if ((slot.flags & kFlagDontFragment) == 0) {
    bool zero = false;
    const size_t run = run_of(slot.buffer, zero);
    if (run < slot.buffer.size() && split_read(slot)) return push_reply(slot);
    if (run == slot.buffer.size() && zero) {
      slot.reply_bytes = encode_read_chunk(slot.reply.data(), slot, kChunkDone, 0, run, true);
      slot.body_bytes = 0;
      return push_reply(slot);
    }
  }
  slot.reply_bytes =
      encode_read_chunk(slot.reply.data(), slot, kChunkDone, 0, slot.buffer.size(), false);
  push_reply(slot);
}

// The header of a chunk about [from, from + bytes) of a read, without its data.
uint32_t Connection::encode_read_chunk(std::byte* to, const Slot& slot, uint16_t flags, size_t from,
                                       size_t bytes, bool hole) const noexcept {
  const uint64_t payload = sizeof(uint64_t) + (hole ? sizeof(uint32_t) : bytes);
  std::byte* at = to + encode_chunk(to, session_.extended, flags,
                                    hole ? Chunk::kOffsetHole : Chunk::kOffsetData, slot.cookie,
                                    slot.offset, payload);
  store_big(at, slot.offset + from);
  at += sizeof(uint64_t);
  if (hole) {
    store_big(at, static_cast<uint32_t>(bytes));
    at += sizeof(uint32_t);
  }
  return static_cast<uint32_t>(at - to);
}

// Splits a read into a chunk per run of data or zeroes. When header space runs out, the last chunk
// carries the rest. False if there is no memory for the headers.
bool Connection::split_read(Slot& slot) noexcept {
  constexpr size_t kChunksMax = kChunkMemoryBytes / (2 * sizeof(iovec) + kChunkHeaderBytesMax);
  std::byte* const memory = context_.buffers.take_for_reply(kChunkMemoryBytes);
  if (memory == nullptr) return false;
  slot.chunks = memory;
  auto* const parts = reinterpret_cast<iovec*>(memory);
  std::byte* header = memory + 2 * kChunksMax * sizeof(iovec);
  const MutableBytes data = slot.buffer;
  size_t part = 0;
  size_t chunk = 0;
  for (size_t from = 0; from < data.size(); ++chunk) {
    bool zero = false;
    size_t run = run_of(data.subspan(from), zero);
    if (chunk + 1 == kChunksMax) {
      zero = zero && run == data.size() - from;
      run = data.size() - from;
    }
    const uint16_t flags = from + run == data.size() ? kChunkDone : 0;
    const uint32_t bytes = encode_read_chunk(header, slot, flags, from, run, zero);
    new (&parts[part++]) iovec{header, bytes};
    if (!zero) new (&parts[part++]) iovec{data.data() + from, run};
    header += bytes;
    from += run;
  }
  slot.part_count = static_cast<uint32_t>(part);
  return true;
}

// Converts the extents to descriptors in place: a descriptor is never larger than an Extent.
void Connection::reply_to_block_status(Slot& slot) noexcept {
  const size_t count = slot.extent_count;
  CHECK(count > 0 && count <= slot.extents.size(), "a block status without extents");
  static_assert(sizeof(device::Extent) == 16);
  std::byte* to = slot.memory.data;
  for (size_t i = 0; i < count; ++i) {
    const device::Extent extent = slot.extents[i];
    const uint32_t state = (extent.hole ? kStateHole : 0) | (extent.zero ? kStateZero : 0);
    if (session_.extended) {
      store_big(to, extent.length);
      store_big(to + 8, uint64_t{state});
      to += 16;
    } else {
      // Without extended headers a request's length fits in 32 bits, so each extent's does too.
      store_big(to, static_cast<uint32_t>(extent.length));
      store_big(to + 4, state);
      to += 8;
    }
  }
  const auto body = static_cast<uint64_t>(to - slot.memory.data);
  const uint64_t prefix = session_.extended ? 8 : 4;
  std::byte* at = slot.reply.data();
  at += encode_chunk(at, session_.extended, kChunkDone,
                     session_.extended ? Chunk::kBlockStatusExtended : Chunk::kBlockStatus,
                     slot.cookie, slot.offset, prefix + body);
  store_big(at, kAllocationContextId);
  if (session_.extended) store_big(at + 4, static_cast<uint32_t>(count));
  slot.reply_bytes = static_cast<uint32_t>(at + prefix - slot.reply.data());
  slot.buffer = MutableBytes(slot.memory.data, body);
  slot.body_bytes = body;
  slot.part_count = 0;
  push_reply(slot);
}

}  // namespace strata::nbd
