// NbdChannel: sends commands in batches, and receives their replies.
#include "blockdev/export/qemu/nbd_channel.h"

#include <poll.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "common/base/check.h"

namespace strata::qemu {
namespace {

// Holds the replies to 16 reads of 4 KiB.
constexpr size_t kReplyBufferBytes = 68 * kKiB;
// From here on a copy costs more than a receive of its own.
constexpr size_t kUncopiedBytesMin = 32 * kKiB;

}  // namespace

NbdChannel::NbdChannel(ring::Ring& ring, UniqueFd socket, Bytes handshake, Listener& listener)
    : ring_(ring),
      socket_(std::move(socket)),
      listener_(listener),
      parser_(exchanges_, handshake),
      buffer_(kReplyBufferBytes) {
  receiving_.channel = writable_.channel = turn_end_.channel = this;
  receiving_.complete = [](ring::Operation& self, int32_t result) noexcept {
    static_cast<Wait&>(self).channel->received(result);
  };
  writable_.complete = [](ring::Operation& self, int32_t /*events*/) noexcept {
    auto& wait = static_cast<Wait&>(self);
    wait.active = false;
    wait.channel->proceed();
  };
  turn_end_.fire = [](ring::Timer& self) noexcept {
    static_cast<TurnEnd&>(self).channel->proceed();
  };
}

NbdChannel::~NbdChannel() {
  CHECK(!receiving_.active && !writable_.active, "a queue was destroyed with requests in flight");
  ring_.clear_timer(turn_end_);
}

void NbdChannel::start(size_t slot, const Exchange& command) noexcept {
  exchanges_[slot] = command;
  std::byte* const header = headers_[slot].data();
  store_big(header, nbd::kRequestMagic);
  store_big(header + 4, command.flags);
  store_big(header + 6, static_cast<uint16_t>(command.command));
  store_big(header + 8, uint64_t{slot});
  store_big(header + 16, command.offset);
  store_big(header + 24, command.length);
  unsent_[(unsent_first_ + unsent_count_++) % kSlots] = slot;
  // Timers fire after the completions of a turn.
  ring_.set_timer(turn_end_, SteadyTime());
}

void NbdChannel::proceed() noexcept {
  while (unsent_count_ != 0 && !writable_.active && !disconnected_) send_some();
  if (receiving_.active) return;
  if (disconnected_) {
    if (!writable_.active) fail_all();
  } else if (awaited_ != 0) {
    const MutableBytes data = parser_.awaited_data();
    receiving_into_ = data.size() >= kUncopiedBytesMin ? data : MutableBytes(buffer_);
    receiving_.active = true;
    ring_.receive(receiving_, socket_.get(), receiving_into_);
  }
}

Bytes NbdChannel::payload_of(size_t slot) const noexcept {
  return exchanges_[slot].command == nbd::Command::kWrite ? Bytes(exchanges_[slot].data) : Bytes();
}

// Not through the ring: there a reply could complete before the send that caused it.
void NbdChannel::send_some() noexcept {
  std::array<iovec, 2 * kSlots> parts;
  msghdr message{};
  message.msg_iov = parts.data();
  size_t skip = sent_bytes_;
  for (size_t i = 0; i < unsent_count_; ++i) {
    const size_t slot = unsent_[(unsent_first_ + i) % kSlots];
    for (const Bytes whole : {Bytes(headers_[slot]), payload_of(slot)}) {
      const Bytes rest = whole.subspan(std::min(skip, whole.size()));
      skip -= whole.size() - rest.size();
      if (rest.empty()) continue;
      parts[message.msg_iovlen++] = {const_cast<std::byte*>(rest.data()), rest.size()};
    }
  }
  const ssize_t sent = sendmsg(socket_.get(), &message, MSG_DONTWAIT | MSG_NOSIGNAL);
  if (sent < 0) {
    if (errno != EAGAIN && errno != EINTR) return disconnect();
    writable_.active = true;
    return ring_.poll(writable_, socket_.get(), POLLOUT);
  }
  sent_bytes_ += static_cast<size_t>(sent);
  while (unsent_count_ != 0) {
    const size_t bytes = nbd::kRequestBytes + payload_of(unsent_[unsent_first_]).size();
    if (sent_bytes_ < bytes) break;
    sent_bytes_ -= bytes;
    mark_first_sent();
  }
}

void NbdChannel::mark_first_sent() noexcept {
  exchanges_[unsent_[unsent_first_]].awaited = true;
  unsent_first_ = (unsent_first_ + 1) % kSlots;
  --unsent_count_;
  ++awaited_;
}

void NbdChannel::received(int32_t result) noexcept {
  receiving_.active = false;
  if (result > 0) {
    Bytes input = receiving_into_.first(static_cast<size_t>(result));
    while (const Exchange* const ended = parser_.feed(input)) {
      --awaited_;
      listener_.replied(static_cast<size_t>(ended - exchanges_.data()), *ended);
    }
  }
  if (parser_.broken() || (result <= 0 && result != -EINTR && result != -EAGAIN)) disconnect();
  ring_.set_timer(turn_end_, SteadyTime());
}

void NbdChannel::disconnect() noexcept {
  if (std::exchange(disconnected_, true)) return;
  // Ends the ring's operations, which must let go of the buffers before their commands fail.
  shutdown(socket_.get(), SHUT_RDWR);
  listener_.disconnected();
}

void NbdChannel::fail_all() noexcept {
  while (unsent_count_ != 0) mark_first_sent();
  for (size_t slot = 0; slot < kSlots; ++slot) {
    if (!std::exchange(exchanges_[slot].awaited, false)) continue;
    --awaited_;
    exchanges_[slot].error = -EIO;
    listener_.replied(slot, exchanges_[slot]);
  }
}

}  // namespace strata::qemu
