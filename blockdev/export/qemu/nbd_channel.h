// NbdChannel: one connection to qemu-nbd, driven by a ring.
//
// The commands of one turn of the ring leave in one system call, straight from their buffers. While
// no command is in flight the ring holds nothing of the channel, which may then be destroyed.
//
// Thread rule: the ring's thread.
#pragma once

#include <array>

#include "blockdev/export/qemu/reply_parser.h"
#include "common/base/unique_fd.h"
#include "common/runtime/ring/ring.h"

namespace strata::qemu {

class NbdChannel {
 public:
  // QEMU works on 16 commands of a connection; the others wait in the socket.
  static constexpr size_t kSlots = 64;

  class Listener {
   public:
    virtual ~Listener() = default;
    // Never called inside start(). The slot may be started again at once.
    virtual void replied(size_t slot, Exchange reply) noexcept = 0;
    // Every command in flight, and every later one, ends with -EIO.
    virtual void disconnected() noexcept = 0;
  };

  // socket: our half of the handshake has been sent. handshake: as for ReplyParser.
  NbdChannel(ring::Ring& ring, UniqueFd socket, Bytes handshake, Listener& listener);
  ~NbdChannel();
  NbdChannel(const NbdChannel&) = delete;
  NbdChannel& operator=(const NbdChannel&) = delete;

  // slot: below kSlots, and not in flight.
  void start(size_t slot, const Exchange& command) noexcept;

 private:
  struct Wait : ring::Operation {
    NbdChannel* channel = nullptr;
    bool active = false;
  };
  struct TurnEnd : ring::Timer {
    NbdChannel* channel = nullptr;
  };

  void proceed() noexcept;
  void send_some() noexcept;
  [[nodiscard]] Bytes payload_of(size_t slot) const noexcept;
  void mark_first_sent() noexcept;
  void received(int32_t result) noexcept;
  void disconnect() noexcept;
  void fail_all() noexcept;

  ring::Ring& ring_;
  const UniqueFd socket_;
  Listener& listener_;
  std::array<Exchange, kSlots> exchanges_{};
  std::array<std::array<std::byte, nbd::kRequestBytes>, kSlots> headers_{};
  ReplyParser parser_;
  std::array<size_t, kSlots> unsent_{};  // a circular queue of slots
  size_t unsent_first_ = 0;
  size_t unsent_count_ = 0;
  size_t sent_bytes_ = 0;  // of the first of them
  size_t awaited_ = 0;
  ByteVector buffer_;
  MutableBytes receiving_into_;
  Wait receiving_;
  Wait writable_;
  TurnEnd turn_end_;
  bool disconnected_ = false;
};

}  // namespace strata::qemu
