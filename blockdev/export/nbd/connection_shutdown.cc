// Connection: hang-ups, draining at shutdown, and ordering against the volume's other connections.

#include <poll.h>

#include <algorithm>
#include <utility>

#include "blockdev/export/nbd/connection.h"

namespace strata::nbd {
namespace {

// How often a socket that is not being read is checked for a hang-up.
constexpr Duration kHangupPollInterval = std::chrono::milliseconds(20);
// Most waits for another connection last as long as one write.
constexpr Duration kFirstOrderPoll = std::chrono::microseconds(100);
// At shutdown, a busy client is served until it pauses for kStopPause, or for kStopServeMax in all.
constexpr Duration kStopPause = std::chrono::milliseconds(250);
constexpr Duration kStopServeMax = std::chrono::seconds(2);

bool has_events(int socket, short events) noexcept {
  pollfd poll_fd{socket, events, 0};
  return poll(&poll_fd, 1, 0) > 0;
}

}  // namespace

// Queued requests are served, not refused with ESHUTDOWN: a client that reconnects sends again what
// was not answered, but passes an error on to its user.
void Connection::stop(SteadyTime until) noexcept {
  if (state_ == State::kHandshake) return close("the server stops");
  if (state_ == State::kClosed || serve_until_ != SteadyTime::max()) return;
  close_by_ = std::max(until, context_.now);
  serve_until_ = context_.now + std::min(kStopServeMax, (close_by_ - context_.now) / 2);
  set_due(std::min(due_, close_by_));
  stop_throttling();
  context_.pumps.add(*this);
}

bool Connection::is_idle() const noexcept {
  return in_device_ == 0 && !owes_ && available() == 0 && context_.now >= progress_ + kStopPause &&
         !has_events(socket_.get(), POLLIN);
}

void Connection::watch_end() noexcept {
  waited_ = is_blocked();
  const bool stopping = serve_until_ != SteadyTime::max();
  if (stopping && (context_.now >= serve_until_ || is_idle())) return drain();
  if (stopping || (waited_ && !unthrottled_)) poll_within(kHangupPollInterval);
}

void Connection::drain() noexcept {
  if (state_ != State::kTransmission) return;
  state_ = State::kDraining;
  context_.buffers.withdraw(quota_);
  set_due(std::min(close_by_, context_.now + kDrainTime));
  if (receive_op_.started) context_.ring.cancel(receive_op_);
  context_.pumps.add(*this);
}

void Connection::pump_draining() noexcept {
  send_replies();
  if (in_device_ > 0) {
    if (!unthrottled_) poll_within(kHangupPollInterval);
    return;
  }
  writer_.reset();
  if (send_op_.started) return;
  if (secure_ != nullptr) secure_->close();
  if (secure_ == nullptr || !send_output()) close("");
}

void Connection::check_hangup() noexcept {
  if (!unthrottled_ && has_events(socket_.get(), POLLRDHUP)) stop_throttling();
}

// The volume's next client waits for these requests.
void Connection::stop_throttling() noexcept {
  if (queue_ == nullptr || std::exchange(unthrottled_, true)) return;
  queue_->stop_throttling();
  if (writer_ != nullptr) context_.buffers.prioritize(quota_);
}

// The client may have sent DISC and left, so what is in the socket is still read.
void Connection::discard_replies() noexcept {
  discards_replies_ = true;
  ::shutdown(socket_.get(), SHUT_RDWR);
  free_replies(sending_);
  stop_throttling();
}

// Whether the other connections of the volume let the next request start.
bool Connection::has_turn(const RequestHeader& header, device::Op op) noexcept {
  using device::Op;
  using Admission = WriteOrder::Admission;
  if (writer_ == nullptr) return true;
  if (!next_change_ && (op == Op::kWrite || op == Op::kTrim || op == Op::kWriteZeroes)) {
    next_change_ = WriteOrder::Change{header.offset, header.offset + header.length, context_.now};
    writer_->publish(0, *next_change_);
  }
  if (probing_) return false;
  const Admission turn = turn_known_ ? Admission::kGo : writer_->turn();
  if (turn == Admission::kDrop) {
    close("the client is gone");
    return false;
  }
  turn_known_ = turn == Admission::kGo;
  if (turn_known_ && (!next_change_ || writer_->admit(*next_change_))) return true;
  const Duration waited = next_change_ ? context_.now - next_change_->arrived : kPollInterval;
  poll_within(std::clamp(waited, kFirstOrderPoll, kPollInterval));
  return false;
}

void Connection::took_turn(const Slot& slot) noexcept {
  if (writer_ == nullptr) return;
  // The client may have died while this request waited, and its later requests were not published
  // to other writers. Hold them until the next reply shows whether it is alive.
  probing_ = waited_ && !discards_replies_ && writer_->overtaken();
  if (!next_change_) return;
  writer_->publish(change_index(slot), *next_change_);
  writer_->clear(0);
  next_change_.reset();
}

}  // namespace strata::nbd
