// Connection: the server side of one NBD connection, from the handshake to the last reply.
//
//   handshake [-> TLS -> handshake] -> transmission -> draining -> closed
//
//   draining   takes no more requests; those in flight finish and are answered.
//              Reached by DISC, by the client's end of stream, and by the server's stop.
//   closed     the socket is shut down; only the kernel's completions are awaited.
//
// Requests sent before a hang-up are still executed, without rate limits and delays, and before
// later requests of other connections (write_order.h).
//
// Completions only record what happened and put the connection on its thread's list; pump() then
// makes every decision, once per turn of the loop: parse what came, collect the replies that are
// ready into one send, receive again. So a connection is destroyed only by its thread, between
// turns, when finished() says that the kernel holds nothing of it.
//
// Bounds: requests_in_flight_max slots, made once; a slot is free again when its reply has been
// sent, so a client that does not read its replies is not read from either. Payload buffers up to
// buffer_bytes_max, and as BufferQuota allows; a request waits in the receive buffer until it fits.
// A client that stops in the middle of a payload, or of reading a reply, is closed after
// stall_time, or after short_stall_time if it holds what others wait for.
//
// Thread rule: its queue thread only.
#pragma once

#include <sys/socket.h>

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "blockdev/device/export_table.h"
#include "blockdev/export/nbd/buffer_quota.h"
#include "blockdev/export/nbd/busy_poll.h"
#include "blockdev/export/nbd/foreign_client.h"
#include "blockdev/export/nbd/instruments.h"
#include "blockdev/export/nbd/negotiation.h"
#include "blockdev/export/nbd/receive_pause.h"
#include "blockdev/export/nbd/request.h"
#include "blockdev/export/nbd/server.h"
#include "blockdev/export/nbd/tls_channel.h"
#include "blockdev/export/nbd/write_order.h"
#include "common/base/unique_fd.h"
#include "common/runtime/ring/ring.h"

namespace strata::nbd {

class Connection;

// The connections that have something to do in this turn of the loop.
class PumpList {
 public:
  void add(Connection& connection) noexcept;
  [[nodiscard]] Connection* pop() noexcept;
  // If several connections are listed, starts their received requests and leaves them listed. True
  // if any of them has replies to send.
  [[nodiscard]] bool start_requests() noexcept;

 private:
  Connection* head_ = nullptr;
};

// The thread and server state that a connection uses. All of it outlives the connection.
struct ConnectionContext {
  ring::Ring& ring;
  BufferQuota& buffers;
  PumpList& pumps;
  device::ExportTable& exports;
  Instruments& instruments;
  const ServerOptions& options;
  SteadyTime& next_due;   // when the thread next checks for timeouts
  const SteadyTime& now;  // sampled once per loop iteration
  ExportConnections& uses;
  AsyncLeases& async_leases;
  GreetingDelay& greeting_delay;
  BusyPoll& busy_poll;
};

class Connection {
 public:
  Connection(ConnectionContext context, Listener arrival, uint64_t id);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // Makes all progress that is possible without blocking.
  void pump() noexcept;
  // For server shutdown: serves the client's queued requests, and closes by the deadline.
  void stop(SteadyTime until) noexcept;
  // Shuts the socket down now; unsent replies are lost.
  void close(std::string_view why) noexcept;
  // Whether no kernel or device operation is pending, so that the connection may be destroyed.
  [[nodiscard]] bool finished() const noexcept;
  // When to check next for a handshake, stall or drain timeout.
  [[nodiscard]] SteadyTime due() const noexcept { return due_; }
  // Call at due(). True if the connection has timed out; otherwise due() moves on. starving: other
  // connections are waiting for buffers.
  [[nodiscard]] bool is_over(bool starving) noexcept;
  [[nodiscard]] uint64_t id() const noexcept { return id_; }

 private:
  friend class PumpList;
  friend class QueueThread;
  // How long a client that is disconnecting may take to read its last replies.
  static constexpr Duration kDrainTime = std::chrono::seconds(10);
  enum class State : uint8_t { kHandshake, kTransmission, kDraining, kClosed };
  struct SocketOperation : ring::Operation {
    Connection* connection = nullptr;
    int32_t result = 0;
    bool started = false;
    bool arrived = false;
  };
  // Used while an export is being opened (async_leases.h) or a request waits for other connections.
  static constexpr Duration kPollInterval = std::chrono::milliseconds(2);
  struct PollTimer : ring::Timer {
    Connection* connection = nullptr;
  };
  // Maximum length of the message in an error reply.
  static constexpr size_t kProblemBytesMax = 72;
  // The header of a reply in one chunk, or a whole error.
  static constexpr size_t kReplyBytesMax = 128;
  static_assert(kExtendedReplyBytes + 6 + kProblemBytesMax + 8 <= kReplyBytesMax);
  // Holds the parts and headers of a read that is answered in several chunks.
  static constexpr uint64_t kChunkMemoryBytes = 8192;
  struct Slot : device::IoRequest {
    Connection* connection = nullptr;
    Slot* next = nullptr;         // in the list of free slots or of replies
    BufferQuota::Buffer memory;   // its payload, or its extents
    std::byte* chunks = nullptr;  // kChunkMemoryBytes: iovecs, then what they point at
    uint64_t cookie = 0;
    uint64_t payload_received = 0;
    SteadyTime started;
    uint16_t flags = 0;
    // The reply: `part_count` iovecs of `chunks`; or, if that is 0, reply_bytes of `reply` and then
    // body_bytes of the buffer.
    uint32_t part_count = 0;
    uint32_t reply_bytes = 0;
    uint64_t body_bytes = 0;
    std::array<std::byte, kReplyBytesMax> reply;
  };

  // connection.cc: lifecycle and handshake
  void take_completions() noexcept;
  void parse_received() noexcept;
  void on_received() noexcept;
  void pump_handshake() noexcept;
  // False while the greeting is delayed. Replaces the greeting for a client that is not NBD's.
  [[nodiscard]] bool may_greet() noexcept;
  void feed_handshake() noexcept;
  void enter_transmission() noexcept;
  void watch_progress() noexcept;
  void receive() noexcept;
  [[nodiscard]] bool pauses() noexcept;
  void send_handshake() noexcept;
  void poll_within(Duration within) noexcept;
  [[nodiscard]] bool admit_writer(WriteOrder& order, std::string_view name);
  void fail_to_open(const Error& error);
  [[nodiscard]] MutableBytes receive_space() noexcept;
  // Requests wait for a slot, a buffer or other connections.
  [[nodiscard]] bool is_blocked() const noexcept {
    return receiving_ == nullptr && available() >= request_bytes_;
  }
  void set_due(SteadyTime due) noexcept;

  // connection_shutdown.cc: hang-ups, server shutdown and write ordering
  void drain() noexcept;
  void pump_draining() noexcept;
  void stop_throttling() noexcept;
  void discard_replies() noexcept;
  void check_hangup() noexcept;
  void watch_end() noexcept;
  [[nodiscard]] bool is_idle() const noexcept;
  [[nodiscard]] bool has_turn(const RequestHeader& header, device::Op op) noexcept;
  void took_turn(const Slot& slot) noexcept;
  // The WriteOrder index for a slot's change. Index 0 is for the request that has no slot yet.
  [[nodiscard]] size_t change_index(const Slot& slot) const noexcept {
    return static_cast<size_t>(&slots_.back() - &slot) + 1;
  }

  // connection_tls.cc: TLS
  void start_tls() noexcept;
  [[nodiscard]] bool pump_tls_handshake() noexcept;
  void receive_secure() noexcept;
  void take_secure() noexcept;
  void parse_secure() noexcept;
  void send_secure() noexcept;
  [[nodiscard]] bool send_output() noexcept;
  [[nodiscard]] bool sent_secure(size_t bytes) noexcept;

  // transmission.cc: receiving requests
  void parse() noexcept;
  [[nodiscard]] bool take_payload() noexcept;
  [[nodiscard]] std::optional<RequestHeader> decode() const noexcept;
  [[nodiscard]] bool has_grown() noexcept;
  [[nodiscard]] bool take_request() noexcept;
  [[nodiscard]] bool refuse(const RequestHeader& header, const Validation& validation) noexcept;
  void refuse_slot(Slot& slot, const RequestHeader& header, const Validation& validation) noexcept;
  void record_refusal(const RequestHeader& header, const Validation& validation) noexcept;
  void start(Slot& slot, const RequestHeader& header, const Validation& validation) noexcept;
  void start_status(Slot& slot) noexcept;
  void submit(Slot& slot) noexcept;
  [[nodiscard]] BufferQuota::Buffer take_buffer(uint64_t bytes) noexcept;
  void free_buffers(Slot& slot) noexcept;
  [[nodiscard]] Slot* take_slot() noexcept;
  void free_slot(Slot& slot) noexcept;
  void completed(Slot& slot, int32_t error) noexcept;

  // reply_encoding.cc: encoding replies
  void reply_success(Slot& slot) noexcept;
  void reply_with_error(Slot& slot, uint32_t error, std::string_view problem) noexcept;
  void reply_with_device_error(Slot& slot, int32_t device_error) noexcept;
  void reply_to_read(Slot& slot) noexcept;
  void reply_to_block_status(Slot& slot) noexcept;
  void encode_error(Slot& slot, uint32_t error, std::string_view problem,
                    const uint64_t* error_offset) noexcept;
  [[nodiscard]] uint32_t encode_read_chunk(std::byte* to, const Slot& slot, uint16_t flags,
                                           size_t from, size_t bytes, bool hole) const noexcept;
  [[nodiscard]] bool split_read(Slot& slot) noexcept;

  // reply_sending.cc: sending replies
  void push_reply(Slot& slot) noexcept;
  void on_sent() noexcept;
  void send_replies() noexcept;
  void send_rest() noexcept;
  void free_replies(Slot*& first) noexcept;

  [[nodiscard]] size_t available() const noexcept { return receive_end_ - receive_begin_; }

  const ConnectionContext context_;
  const UniqueFd socket_;
  const uint64_t id_;
  State state_ = State::kHandshake;
  SteadyTime due_ = SteadyTime::max();
  SteadyTime progress_{};  // when the client last made progress in a transfer
  // When the server stops: until when requests are taken, and when the connection is closed.
  SteadyTime serve_until_ = SteadyTime::max();
  SteadyTime close_by_ = SteadyTime::max();
  bool unthrottled_ = false;
  bool discards_replies_ = false;  // the client is gone
  bool owes_ = false;
  bool in_pump_list_ = false;
  Connection* next_pump_ = nullptr;
  size_t index_ = 0;  // in the thread's list

  SocketOperation receive_op_;
  std::unique_ptr<std::byte[]> receive_buffer_;
  size_t receive_begin_ = 0;
  size_t receive_end_ = 0;
  std::array<iovec, 2> receive_parts_{};
  size_t last_received_bytes_ = 0;
  ReceivePause pause_{socket_.get()};
  PollTimer pause_timer_;

  SocketOperation send_op_;
  msghdr message_{};
  std::vector<iovec> parts_;
  Slot* sending_ = nullptr;
  Slot* ready_first_ = nullptr;
  Slot* ready_last_ = nullptr;

  std::unique_ptr<TlsChannel> secure_;  // null without TLS
  bool tls_failed_ = false;             // close once the alert has been sent
  bool secure_waits_ = false;           // more plaintext is pending than fitted
  bool ended_ = false;                  // the client sent close_notify
  Bytes sending_secure_;                // ciphertext being sent
  std::unique_ptr<Negotiation> negotiation_;
  PollTimer poll_timer_;
  std::optional<SteadyTime> greet_at_;  // absent: the greeting is not delayed
  SteadyTime slow_handshake_end_;
  ByteVector handshake_out_;
  size_t handshake_sent_ = 0;
  Negotiation::State handshake_state_ = Negotiation::State::kContinue;

  std::string requested_name_;  // the export's name as the client gave it
  std::unique_ptr<ExportConnections::Use> use_;
  std::unique_ptr<WriteOrder::Writer> writer_;     // none: it cannot write, or writes no more
  std::optional<WriteOrder::Change> next_change_;  // of the first request without a slot
  bool turn_known_ = false;  // Writer::turn() returned kGo for all received requests
  bool waited_ = false;      // the last pump left requests waiting; no reply was sent since
  bool probing_ = false;     // requests wait until a reply has been sent
  // Declared before the queue, which must be destroyed before the device is released.
  std::unique_ptr<device::ExportLease> lease_;
  bool async_lease_ = false;  // it is given back by async_leases
  std::unique_ptr<device::BlockQueue> queue_;
  device::Capabilities capabilities_;
  Session session_;
  size_t request_bytes_ = kRequestBytes;
  uint64_t device_bytes_ = 0;
  std::vector<Slot> slots_;
  Slot* free_ = nullptr;
  Slot* receiving_ = nullptr;  // its payload is on the way
  // A refused request is answered when its payload has been read and dropped.
  struct Refusal {
    Slot* slot = nullptr;
    uint32_t error = 0;
    std::string_view problem{};
  };
  Refusal refused_;
  uint64_t drain_bytes_ = 0;  // of its payload, still to come
  uint32_t refusals_ = 0;     // logged
  BufferQuota::Client quota_{[this] { context_.pumps.add(*this); }};
  uint32_t in_device_ = 0;
  uint32_t slots_taken_ = 0;
};

}  // namespace strata::nbd
