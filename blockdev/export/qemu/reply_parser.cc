// ReplyParser: simple replies, and the chunks of structured ones.
#include "blockdev/export/qemu/reply_parser.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

namespace strata::qemu {
namespace {

Bytes take_up_to(Bytes& input, size_t most) noexcept {
  const Bytes taken = input.first(std::min(most, input.size()));
  input = input.subspan(taken.size());
  return taken;
}

// Our commands are valid, so any other error is the image's or its disk's.
int32_t errno_of_reply(uint32_t error) noexcept {
  return error == nbd::kErrorNoSpace ? -ENOSPC : -EIO;
}

}  // namespace

Exchange* ReplyParser::feed(Bytes& input) noexcept {
  while (!input.empty() && !broken_) {
    if (!handshake_.empty()) {
      const Bytes got = take_up_to(input, handshake_.size());
      broken_ = !std::ranges::equal(got, take_up_to(handshake_, got.size()));
    } else if (current_ == nullptr) {
      const Bytes got = take_up_to(input, head_bytes_needed() - head_bytes_);
      std::memcpy(&head_[head_bytes_], got.data(), got.size());
      head_bytes_ += got.size();
      if (head_bytes_ == head_bytes_needed()) broken_ = !begin_reply();
    } else {
      const Bytes got = take_up_to(input, payload_bytes_);
      payload_bytes_ -= got.size();
      if (!data_.empty()) {
        if (got.data() != data_.data()) std::memcpy(data_.data(), got.data(), got.size());
        data_ = data_.subspan(got.size());
      }
    }
    if (broken_ || current_ == nullptr || payload_bytes_ != 0) continue;
    if (Exchange* const ended = end_chunk()) return ended;
  }
  return nullptr;
}

size_t ReplyParser::head_bytes_needed() const noexcept {
  if (head_bytes_ < nbd::kSimpleReplyBytes ||
      load_big<uint32_t>(head_.data()) != nbd::kStructuredReplyMagic) {
    return nbd::kSimpleReplyBytes;
  }
  switch (static_cast<nbd::Chunk>(load_big<uint16_t>(&head_[6]))) {
    case nbd::Chunk::kOffsetData:
      return nbd::kStructuredReplyBytes + sizeof(uint64_t);
    case nbd::Chunk::kBlockStatus:
      return kHeadBytesMax;
    case nbd::Chunk::kError:
    case nbd::Chunk::kErrorOffset:
      return nbd::kStructuredReplyBytes + sizeof(uint32_t);
    default:
      return nbd::kStructuredReplyBytes;
  }
}

bool ReplyParser::begin_reply() noexcept {
  const auto magic = load_big<uint32_t>(head_.data());
  const auto cookie = load_big<uint64_t>(&head_[8]);
  if (cookie >= exchanges_.size() || !exchanges_[cookie].awaited) return false;
  current_ = &exchanges_[cookie];
  if (magic == nbd::kStructuredReplyMagic) return begin_chunk(*current_);
  const auto error = load_big<uint32_t>(&head_[4]);
  if (error != 0) current_->error = errno_of_reply(error);
  last_chunk_ = true;
  return magic == nbd::kSimpleReplyMagic;
}

bool ReplyParser::begin_chunk(Exchange& exchange) noexcept {
  const std::byte* const fields = &head_[nbd::kStructuredReplyBytes];
  const size_t field_bytes = head_bytes_ - nbd::kStructuredReplyBytes;
  const size_t length = load_big<uint32_t>(&head_[16]);
  if (length < field_bytes || length - field_bytes > nbd::kPayloadBytesMax) return false;
  payload_bytes_ = length - field_bytes;
  last_chunk_ = (load_big<uint16_t>(&head_[4]) & nbd::kChunkDone) != 0;
  switch (static_cast<nbd::Chunk>(load_big<uint16_t>(&head_[6]))) {
    case nbd::Chunk::kNone:
      return true;
    case nbd::Chunk::kOffsetData:
      data_ = exchange.data;
      exchange.answered = true;
      return exchange.command == nbd::Command::kRead && payload_bytes_ == data_.size() &&
             load_big<uint64_t>(fields) == exchange.offset;
    case nbd::Chunk::kBlockStatus: {
      const auto state = load_big<uint32_t>(fields + 8);
      exchange.extent = {.length = std::min(load_big<uint32_t>(fields + 4), exchange.length),
                         .hole = (state & nbd::kStateHole) != 0,
                         .zero = (state & nbd::kStateZero) != 0};
      exchange.answered = true;
      return exchange.command == nbd::Command::kBlockStatus && exchange.extent.length != 0;
    }
    case nbd::Chunk::kError:
    case nbd::Chunk::kErrorOffset:
      exchange.error = errno_of_reply(load_big<uint32_t>(fields));
      return true;
    default:
      return false;
  }
}

Exchange* ReplyParser::end_chunk() noexcept {
  Exchange& exchange = *std::exchange(current_, nullptr);
  head_bytes_ = 0;
  if (!last_chunk_) return nullptr;
  const bool asks =
      exchange.command == nbd::Command::kRead || exchange.command == nbd::Command::kBlockStatus;
  broken_ = asks && !exchange.answered && exchange.error == 0;
  if (broken_) return nullptr;
  exchange.awaited = false;
  return &exchange;
}

}  // namespace strata::qemu
