// Connection: lifecycle, pump loop, timeouts and the socket I/O of the NBD handshake.
#include "blockdev/export/nbd/connection.h"

#include <netinet/in.h>
#include <netinet/tcp.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstring>
#include <functional>

#include "blockdev/device/exclusive_name.h"
#include "blockdev/export/nbd/peer.h"
#include "common/base/log.h"

namespace strata::nbd {
namespace {

// Takes many request headers, or some small writes with their payload, in one receive.
constexpr size_t kReceiveBytes = 64 * kKiB;

}  // namespace

void PumpList::add(Connection& connection) noexcept {
  if (connection.in_pump_list_) return;
  connection.in_pump_list_ = true;
  connection.next_pump_ = std::exchange(head_, &connection);
}

Connection* PumpList::pop() noexcept {
  Connection* const first = head_;
  if (first == nullptr) return nullptr;
  head_ = std::exchange(first->next_pump_, nullptr);
  first->in_pump_list_ = false;
  return first;
}

bool PumpList::start_requests() noexcept {
  if (head_ == nullptr || head_->next_pump_ == nullptr) return false;
  bool replies = false;
  for (Connection* one = head_; one != nullptr; one = one->next_pump_) {
    one->take_completions();
    if (one->state_ == Connection::State::kTransmission) one->parse_received();
    replies = replies || one->ready_first_ != nullptr;
  }
  return replies;
}

Connection::Connection(ConnectionContext context, Listener arrival, uint64_t id)
    : context_(context),
      socket_(std::move(arrival.socket)),
      id_(id),
      receive_buffer_(std::make_unique_for_overwrite<std::byte[]>(kReceiveBytes)),
      negotiation_(std::make_unique<Negotiation>(
          context.exports, arrival.tls, peer_of(socket_.get()), &context.uses,
          &context.async_leases, std::bind_front(&Connection::admit_writer, this))) {
  // Send replies without Nagle's delay. On a Unix socket this fails, and is not needed.
  const int on = 1;
  (void)setsockopt(socket_.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  // Keepalive detects a vanished peer after two minutes.
  constexpr int kKeepIdleSeconds = 60;
  constexpr int kKeepIntervalSeconds = 15;
  constexpr int kKeepProbes = 4;
  (void)setsockopt(socket_.get(), SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
  (void)setsockopt(socket_.get(), IPPROTO_TCP, TCP_KEEPIDLE, &kKeepIdleSeconds, sizeof(int));
  (void)setsockopt(socket_.get(), IPPROTO_TCP, TCP_KEEPINTVL, &kKeepIntervalSeconds, sizeof(int));
  (void)setsockopt(socket_.get(), IPPROTO_TCP, TCP_KEEPCNT, &kKeepProbes, sizeof(int));
  const auto arrived = [](ring::Operation& op, int32_t result) noexcept {
    auto& self = static_cast<SocketOperation&>(op);
    self.result = result;
    self.arrived = true;
    self.connection->context_.pumps.add(*self.connection);
  };
  for (SocketOperation* op : {&receive_op_, &send_op_}) {
    op->connection = this;
    op->complete = arrived;
  }
  poll_timer_.connection = this;
  poll_timer_.fire = [](ring::Timer& timer) noexcept {
    Connection& self = *static_cast<PollTimer&>(timer).connection;
    self.check_hangup();
    self.context_.pumps.add(self);
  };
  pause_timer_.connection = this;
  pause_timer_.fire = [](ring::Timer& timer) noexcept {
    Connection& self = *static_cast<PollTimer&>(timer).connection;
    self.context_.pumps.add(self);
  };
  Negotiation::greeting(handshake_out_);
  const SteadyTime greet_at = context.greeting_delay.greet_at(context.now);
  if (greet_at > context.now) greet_at_ = greet_at;
  set_due(Deadline::after(context.options.handshake_time).when());
  slow_handshake_end_ = Deadline::after(context.options.slow_handshake_time).when();
}

Connection::~Connection() {
  context_.ring.clear_timer(poll_timer_);
  context_.ring.clear_timer(pause_timer_);
  writer_.reset();
  queue_.reset();
  if (async_lease_) context_.async_leases.give_back(std::move(lease_));
  for (Slot& slot : slots_) free_buffers(slot);
}

bool Connection::finished() const noexcept {
  return state_ == State::kClosed && !receive_op_.started && !send_op_.started && in_device_ == 0;
}

void Connection::set_due(SteadyTime due) noexcept {
  due_ = due;
  context_.next_due = std::min(context_.next_due, due);
}

void Connection::take_completions() noexcept {
  if (receive_op_.arrived) on_received();
  if (send_op_.arrived) on_sent();
}

void Connection::parse_received() noexcept {
  if (secure_ == nullptr) {
    parse();
  } else {
    parse_secure();
  }
}

void Connection::pump() noexcept {
  take_completions();
  if (state_ == State::kHandshake) pump_handshake();
  if (state_ == State::kTransmission) {
    parse_received();
    send_replies();
    // TLS's own messages, such as responses to key updates.
    if (secure_ != nullptr && !send_op_.started) (void)send_output();
    receive();
    watch_progress();
    watch_end();
  } else if (state_ == State::kDraining) {
    pump_draining();
  }
}

// A client in the middle of a transfer must make progress; an idle one never times out.
void Connection::watch_progress() noexcept {
  if (state_ != State::kTransmission) return;
  const bool owes = send_op_.started || receiving_ != nullptr || drain_bytes_ > 0;
  if (owes && !owes_) progress_ = context_.now;
  owes_ = owes;
  const ServerOptions& options = context_.options;
  const Duration first_check = std::min(options.stall_time, options.short_stall_time);
  set_due(owes ? progress_ + first_check : SteadyTime::max());
}

bool Connection::is_over(bool starving) noexcept {
  if (state_ == State::kDraining && context_.now < close_by_) {
    // The time that the disk takes is not the client's fault.
    if (send_op_.started && context_.now >= progress_ + kDrainTime) return true;
    set_due(std::min(close_by_, context_.now + kDrainTime));
    return false;
  }
  if (state_ != State::kTransmission || !owes_) return true;
  const ServerOptions& options = context_.options;
  const SteadyTime end = progress_ + options.stall_time;
  if (context_.now >= end) return true;
  const SteadyTime short_end = progress_ + options.short_stall_time;
  if (context_.now >= short_end) {
    if (starving && quota_.held() > BufferQuota::kGuaranteedBytes) return true;
    set_due(std::min(end, context_.now + options.short_stall_time));
  } else {
    set_due(std::min(end, short_end));
  }
  return false;
}

void Connection::on_received() noexcept {
  receive_op_.arrived = false;
  receive_op_.started = false;
  const int32_t result = receive_op_.result;
  if (state_ == State::kDraining || state_ == State::kClosed) return;
  if (result == -EINTR || result == -EAGAIN) return;
  if (result < 0) return close("the connection broke");
  if (result == 0) {
    if (state_ == State::kHandshake) return close("the client left during the handshake");
    stop_throttling();
    return drain();
  }
  progress_ = context_.now;
  auto bytes = static_cast<uint64_t>(result);
  if (secure_ != nullptr) return secure_->received(bytes);
  last_received_bytes_ = bytes;
  if (state_ == State::kTransmission) pause_.received();
  if (receiving_ != nullptr) {
    const uint64_t payload =
        std::min(bytes, receiving_->buffer.size() - receiving_->payload_received);
    receiving_->payload_received += payload;
    bytes -= payload;
  }
  receive_end_ += bytes;
}

bool Connection::may_greet() noexcept {
  if (available() == 0 && context_.now < *greet_at_) {
    poll_within(*greet_at_ - context_.now);
    receive();
    return false;
  }
  greet_at_.reset();
  const Bytes first(receive_buffer_.get() + receive_begin_, available());
  if (foreign_client_problem(first).empty()) return true;
  // The negotiation refuses these bytes, once this response has been sent.
  const std::string response = response_for_http_client();
  handshake_out_.assign(as_bytes(response).begin(), as_bytes(response).end());
  return true;
}

void Connection::pump_handshake() noexcept {
  if (greet_at_ && !may_greet()) return;
  // One reply at a time: the next option is read once the last reply has been sent.
  while (state_ == State::kHandshake && !send_op_.started) {
    if (secure_ != nullptr && !pump_tls_handshake()) return;
    if (handshake_sent_ < handshake_out_.size()) return send_handshake();
    handshake_out_.clear();
    handshake_sent_ = 0;
    if (handshake_state_ == Negotiation::State::kTransmission) return enter_transmission();
    if (handshake_state_ == Negotiation::State::kClosed) return close(negotiation_->problem());
    if (handshake_state_ == Negotiation::State::kStartTls) {
      start_tls();
      continue;
    }
    if (handshake_state_ == Negotiation::State::kWait) {
      if (!negotiation_->is_ready()) return poll_within(kPollInterval);
      feed_handshake();
      continue;
    }
    if (secure_ != nullptr && available() == 0) take_secure();
    if (available() == 0) return receive();
    feed_handshake();
  }
}

void Connection::poll_within(Duration within) noexcept {
  const SteadyTime due = context_.now + within;
  if (poll_timer_.position == ring::Timer::kNotSet || due < poll_timer_.due) {
    context_.ring.set_timer(poll_timer_, due);
  }
}

void Connection::send_handshake() noexcept {
  const Bytes rest = Bytes(handshake_out_).subspan(handshake_sent_);
  if (secure_ == nullptr) {
    send_op_.started = true;
    return context_.ring.send(send_op_, socket_.get(), rest);
  }
  const Result<size_t> taken = secure_->write(rest);
  if (!taken.ok()) return close("the TLS session broke");
  handshake_sent_ += *taken;
  (void)send_output();
}

void Connection::feed_handshake() noexcept {
  const Bytes input(receive_buffer_.get() + receive_begin_, available());
  const Negotiation::Step step = negotiation_->consume(input, handshake_out_);
  receive_begin_ += step.consumed;
  handshake_state_ = step.state;
  if (negotiation_->has_foreign_client()) context_.greeting_delay.saw_foreign_client(context_.now);
  if (step.state == Negotiation::State::kWait) set_due(slow_handshake_end_);
  if (step.state != Negotiation::State::kTransmission) return;
  // Acquire everything that transmission needs before the client is told of success.
  lease_ = negotiation_->take_lease();
  use_ = negotiation_->take_use();
  async_lease_ = context_.exports.may_wait(negotiation_->export_name());
  context_.buffers.add(quota_, use_->name());
  requested_name_ = negotiation_->export_name();
  capabilities_ = negotiation_->capabilities();
  auto queue = lease_->device().open_queue(context_.ring);
  if (!queue.ok()) return fail_to_open(queue.error());
  queue_ = std::move(queue).value();
}

bool Connection::admit_writer(WriteOrder& order, std::string_view name) {
  const device::ExclusiveName asked = device::split_exclusive(name);
  const size_t change_slots = size_t{context_.options.requests_in_flight_max} + 1;
  auto joined = order.join(
      socket_.get(), change_slots,
      {.connection = id_, .exclusive = asked.exclusive, .client_id = std::string(asked.client_id)});
  if (!joined.ok()) {
    fail_to_open(joined.error());
    return false;
  }
  writer_ = std::move(joined).value();
  if (writer_ != nullptr) return true;
  log::warning(
      "nbd.read_only",
      {{"connection", id_}, {"export", name}, {"reason", "an exclusive client writes to it"}});
  return false;
}

void Connection::fail_to_open(const Error& error) {
  log::error("nbd.queue_failed", {{"connection", id_}, {"error", error.to_string()}});
  close("the volume cannot be used");
}

void Connection::enter_transmission() noexcept {
  log::info("nbd.opened", {{"connection", id_}, {"export", negotiation_->export_name()}});
  session_ = negotiation_->session();
  request_bytes_ = session_.extended ? kExtendedRequestBytes : kRequestBytes;
  negotiation_.reset();
  handshake_out_ = {};
  device_bytes_ = lease_->device().geometry().size_bytes;
  slots_ = std::vector<Slot>(context_.options.requests_in_flight_max);
  for (Slot& slot : slots_) {
    slot.connection = this;
    slot.complete = [](device::IoRequest& request, int32_t error) noexcept {
      auto& done = static_cast<Slot&>(request);
      done.connection->completed(done, error);
    };
    slot.next = std::exchange(free_, &slot);
  }
  parts_.reserve(IOV_MAX);
  set_due(SteadyTime::max());
  state_ = State::kTransmission;
}

MutableBytes Connection::receive_space() noexcept {
  if (receive_begin_ > 0) {
    std::memmove(receive_buffer_.get(), receive_buffer_.get() + receive_begin_, available());
    receive_end_ -= receive_begin_;
    receive_begin_ = 0;
  }
  return {receive_buffer_.get() + receive_end_, kReceiveBytes - receive_end_};
}

// Whether the next receive waits for pause_timer_. Large transfers gain nothing from that, and a
// disk that is at work should get its next requests at once.
bool Connection::pauses() noexcept {
  if (pause_timer_.position != ring::Timer::kNotSet) return true;
  const bool large = last_received_bytes_ >= kReceiveBytes || quota_.held() >= kReceiveBytes;
  if (large || in_device_ > 0 || !pause_.begin()) return false;
  context_.ring.set_timer(pause_timer_, context_.now + ReceivePause::kLength);
  return true;
}

// Receives the rest of a payload into its buffer and what follows into the receive buffer.
void Connection::receive() noexcept {
  if (receive_op_.started || state_ == State::kDraining || state_ == State::kClosed) return;
  // Requests are waiting for a slot or a buffer: what comes next must wait in the socket.
  if (is_blocked()) return;
  if (secure_ != nullptr) return receive_secure();
  if (pauses()) return;
  const MutableBytes space = receive_space();
  receive_op_.started = true;
  if (receiving_ == nullptr) return context_.ring.receive(receive_op_, socket_.get(), space);
  const MutableBytes rest = receiving_->buffer.subspan(receiving_->payload_received);
  receive_parts_ = {iovec{rest.data(), rest.size()}, iovec{space.data(), space.size()}};
  context_.ring.read_vector(receive_op_, socket_.get(), receive_parts_.data(), 2, 0);
}

void Connection::close(std::string_view why) noexcept {
  if (state_ == State::kClosed) return;
  state_ = State::kClosed;
  context_.buffers.withdraw(quota_);
  set_due(SteadyTime::max());
  // Ends the receive and the send that the kernel may hold.
  ::shutdown(socket_.get(), SHUT_RDWR);
  stop_throttling();
  context_.pumps.add(*this);
  log::info("nbd.closed", {{"connection", id_}, {"problem", why}});
}

}  // namespace strata::nbd
