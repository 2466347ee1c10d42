// Turns each request into a sequence of NBD commands.
#include "blockdev/export/qemu/qemu_device.h"

#include <bit>
#include <cerrno>
#include <optional>
#include <utility>

#include "blockdev/export/qemu/nbd_channel.h"

namespace strata::qemu {
namespace {

using device::IoRequest;
using device::Op;
using nbd::Command;

// Of a command without data; QEMU takes less than 2 GiB.
constexpr uint64_t kCommandRangeBytesMax = kGiB;
constexpr std::chrono::microseconds kTicketPause{100};

bool changes_disk(Op op) noexcept {
  return op == Op::kWrite || op == Op::kTrim || op == Op::kWriteZeroes;
}

// False if the request has no room for it.
bool append_extent(IoRequest& request, const device::Extent& extent) noexcept {
  if (request.extent_count != 0) {
    device::Extent& last = request.extents[request.extent_count - 1];
    if (last.hole == extent.hole && last.zero == extent.zero) {
      last.length += extent.length;
      return true;
    }
  }
  if (request.extent_count == request.extents.size()) return false;
  request.extents[request.extent_count++] = extent;
  return true;
}

class WaitingRequests {
 public:
  [[nodiscard]] bool empty() const noexcept { return first_ == nullptr; }
  [[nodiscard]] IoRequest& front() const noexcept { return *first_; }
  void push(IoRequest& request) noexcept {
    request.state.next_queued = nullptr;
    (empty() ? first_ : last_->state.next_queued) = &request;
    last_ = &request;
  }
  IoRequest& pop() noexcept { return *std::exchange(first_, first_->state.next_queued); }

 private:
  IoRequest* first_ = nullptr;
  IoRequest* last_ = nullptr;
};

class QemuQueue final : public device::BlockQueue, NbdChannel::Listener, ring::Timer {
 public:
  QemuQueue(Session& session, ring::Ring& ring, UniqueFd socket)
      : session_(session),
        ring_(ring),
        channel_(ring, std::move(socket), session.program->handshake(), *this) {
    fire = [](ring::Timer& self) noexcept { static_cast<QemuQueue&>(self).dispatch(); };
  }
  ~QemuQueue() override { ring_.clear_timer(*this); }

  void submit(IoRequest& request) noexcept override {
    if (request.op == Op::kCache || (request.op == Op::kWriteZeroes && request.fast_only)) {
      return request.complete(request, -EOPNOTSUPP);
    }
    if (session_.read_only && changes_disk(request.op)) return request.complete(request, -EPERM);
    (may_allocate(request) ? allocating_ : ready_).push(request);
    dispatch();
  }

 private:
  // A request has one command in flight at a time.
  struct Work {
    IoRequest* request = nullptr;
    uint64_t at = 0;  // [at, end) is still to be done
    uint64_t end = 0;
    bool needs_flush = false;  // after that
    uint64_t changes = 0;      // Session::changes when the flush was sent
  };

  [[nodiscard]] bool may_allocate(const IoRequest& request) const noexcept {
    if (session_.settled == nullptr || !changes_disk(request.op)) return false;
    const uint64_t length = device::length_of(request);
    return session_.settled->run(request.offset, length, true) != length;
  }

  void dispatch() noexcept {
    // A completion may submit the next request.
    if (std::exchange(dispatching_, true)) return;
    for (admit_allocating(); !ready_.empty() && free_slots_ != 0; admit_allocating()) {
      begin(ready_.pop());
    }
    dispatching_ = false;
  }

  void admit_allocating() noexcept {
    while (!allocating_.empty() && ticket_holder_ == nullptr) {
      if (ticket_ || may_allocate(allocating_.front())) {
        if (!ticket_) ticket_ = session_.next_ticket.fetch_add(1);
        if (*ticket_ != session_.served_ticket.load()) {
          return ring_.set_timer(*this, std::chrono::steady_clock::now() + kTicketPause);
        }
        ticket_.reset();
        ticket_holder_ = &allocating_.front();
      }
      ready_.push(allocating_.pop());
    }
  }

  void begin(IoRequest& request) noexcept {
    const auto slot = static_cast<size_t>(std::countr_zero(free_slots_));
    free_slots_ &= free_slots_ - 1;
    const Op op = request.op;
    const uint64_t length = op == Op::kFlush ? 0 : device::length_of(request);
    // A range that is skipped as zeroes may not be so on stable media yet.
    const bool flushes = op == Op::kFlush || (request.fua && changes_disk(op) && op != Op::kWrite);
    work_[slot] = {&request, request.offset, request.offset + length, flushes};
    request.extent_count = 0;
    if ((flushes || changes_disk(op)) && session_.failed.load()) return finish(slot, -EIO);
    if (op == Op::kWrite && session_.data != nullptr) session_.data->add(request.offset, length);
    advance(slot);
  }

  void advance(size_t slot) noexcept {
    Work& work = work_[slot];
    const IoRequest& request = *work.request;
    const uint64_t left = work.end - work.at;
    if (left == 0) {
      if (!std::exchange(work.needs_flush, false)) return finish(slot, 0);
      work.changes = session_.changes.load();
      return channel_.start(slot, {.command = Command::kFlush});
    }
    if (request.op == Op::kRead) return send(slot, Command::kRead, nbd::kFlagDontFragment, left);
    if (request.op == Op::kWrite) {
      return send(slot, Command::kWrite, request.fua ? nbd::kFlagFua : uint16_t{0}, left);
    }
    if (request.op == Op::kWriteZeroes && !request.may_punch) {
      return send(slot, Command::kWriteZeroes, nbd::kFlagNoHole, left);
    }
    uint64_t unknown = left;
    if (session_.data != nullptr) {
      const uint64_t hole = session_.data->run(work.at, left, false);
      if (hole != 0) return found(slot, {.length = hole, .hole = true, .zero = true});
      unknown = session_.data->run(work.at, left, true);
    }
    send(slot, Command::kBlockStatus, nbd::kFlagOne, unknown);
  }

  // Sends a command for as much of the next `length` bytes as it can cover.
  void send(size_t slot, Command command, uint16_t flags, uint64_t length) noexcept {
    const Work& work = work_[slot];
    const IoRequest& request = *work.request;
    const bool moves = command == Command::kRead || command == Command::kWrite;
    const auto bytes = static_cast<uint32_t>(
        std::min<uint64_t>(length, moves ? nbd::kPayloadBytesMax : kCommandRangeBytesMax));
    const MutableBytes data =
        moves ? request.buffer.subspan(work.at - request.offset, bytes) : MutableBytes();
    channel_.start(slot, {command, flags, work.at, bytes, data});
  }

  // The next extent of a block status, or of a range to be zeroed.
  void found(size_t slot, const device::Extent& extent) noexcept {
    Work& work = work_[slot];
    if (work.request->op == Op::kBlockStatus) {
      if (!append_extent(*work.request, extent)) return finish(slot, 0);
    } else if (!extent.zero) {
      return send(slot, Command::kWriteZeroes, 0, extent.length);
    }
    work.at += extent.length;
    advance(slot);
  }

  void replied(size_t slot, Exchange reply) noexcept override {
    const bool syncs = reply.command == Command::kFlush || (reply.flags & nbd::kFlagFua) != 0;
    // The kernel reports a lost write once, and maybe to another queue.
    if (syncs && reply.error != 0 && (reply.command == Command::kFlush || reply.error != -ENOSPC)) {
      session_.failed.store(true);
    }
    if (syncs && reply.error == 0 && session_.failed.load()) reply.error = -EIO;
    if (reply.error != 0) {
      finish(slot, reply.error);
    } else if (reply.command == Command::kBlockStatus) {
      found(slot, reply.extent);
    } else {
      record_success(work_[slot], reply);
      advance(slot);
    }
    dispatch();
  }

  void record_success(Work& work, const Exchange& reply) noexcept {
    work.at += reply.length;
    if (reply.command == Command::kFlush) {
      uint64_t known = session_.flushed.load();
      while (known < work.changes && !session_.flushed.compare_exchange_weak(known, work.changes)) {
      }
    } else if (reply.command != Command::kRead && !work.request->fua) {
      session_.changes.fetch_add(1);
    }
    if (reply.command == Command::kWrite && session_.settled != nullptr) {
      session_.settled->add(reply.offset, reply.length);
    }
  }

  void disconnected() noexcept override { session_.failed.store(true); }

  void finish(size_t slot, int32_t error) noexcept {
    IoRequest& request = *work_[slot].request;
    free_slots_ |= uint64_t{1} << slot;
    if (&request == ticket_holder_) {
      ticket_holder_ = nullptr;
      session_.served_ticket.fetch_add(1);
    }
    request.complete(request, error);
  }

  Session& session_;
  ring::Ring& ring_;
  NbdChannel channel_;
  std::array<Work, NbdChannel::kSlots> work_{};
  static_assert(NbdChannel::kSlots == 64);
  uint64_t free_slots_ = UINT64_MAX;
  WaitingRequests ready_;           // for a slot
  WaitingRequests allocating_;      // for their turn; see Session::settled
  std::optional<uint64_t> ticket_;  // of the first of those
  IoRequest* ticket_holder_ = nullptr;
  bool dispatching_ = false;
};

class QemuDevice final : public device::BlockDevice {
 public:
  QemuDevice(std::shared_ptr<Session> session, uint64_t size_bytes)
      : session_(std::move(session)), size_bytes_(size_bytes) {}

  [[nodiscard]] device::Geometry geometry() const noexcept override {
    return {.size_bytes = size_bytes_};
  }
  [[nodiscard]] device::Capabilities capabilities() const noexcept override {
    return {.read_only = session_->read_only, .block_status = true};
  }
  [[nodiscard]] Result<std::unique_ptr<device::BlockQueue>> open_queue(ring::Ring& ring) override {
    TRY_ASSIGN(UniqueFd socket, session_->program->connect());
    return std::unique_ptr<device::BlockQueue>(
        std::make_unique<QemuQueue>(*session_, ring, std::move(socket)));
  }

 private:
  const std::shared_ptr<Session> session_;
  const uint64_t size_bytes_;
};

}  // namespace

std::unique_ptr<device::BlockDevice> make_device(std::shared_ptr<Session> session,
                                                 uint64_t size_bytes) {
  return std::make_unique<QemuDevice>(std::move(session), size_bytes);
}

}  // namespace strata::qemu
