// CipherQueue: splits requests into pieces, with read-modify-write for partial sectors.
#include "blockdev/device/cipher/cipher_queue.h"

#include <poll.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "common/base/check.h"

namespace strata::cipher {
namespace {

using device::IoRequest;
using device::Op;

bool changes(const IoRequest& request) noexcept {
  return request.op == Op::kWrite || request.op == Op::kTrim || request.op == Op::kWriteZeroes;
}

bool whole_sectors(uint64_t from, uint64_t end) noexcept {
  return (from | end) % kSectorBytes == 0;
}

}  // namespace

CipherQueue::CipherQueue(CipherDevice& device, ring::Ring& ring,
                         std::unique_ptr<device::BlockQueue> stored)
    : device_(device),
      ring_(ring),
      stored_(std::move(stored)),
      cipher_(device.data_key_),
      memory_(allocate_aligned(kPieces * kPieceBytes)) {
  std::byte* memory = memory_.get();
  for (Piece& piece : pieces_) {
    piece.queue = this;
    piece.memory = std::exchange(memory, memory + kPieceBytes);
    piece.next_free = std::exchange(free_, &piece);
  }
  wakeup_.queue = this;
  wakeup_.complete = [](ring::Operation& op, int32_t) noexcept {
    CipherQueue& queue = *static_cast<Wakeup&>(op).queue;
    queue.wakeup_armed_ = false;
    queue.run_granted();
    if (queue.parked_ > 0) queue.arm_wakeup();
  };
}

CipherQueue::~CipherQueue() {
  CHECK(parked_ == 0 && !wakeup_armed_ && first_waiting_ == nullptr,
        "a block queue was destroyed before its requests completed");
  if (guard_state_.signal.valid()) device_.guard_.remove(guard_state_);
}

Status CipherQueue::start() {
  return device_.guard_.add(guard_state_);
}

void CipherQueue::submit(IoRequest& request) noexcept {
  const bool moves = request.op == Op::kRead || request.op == Op::kWrite;
  if (!moves && !changes(request)) return stored_->submit(request);
  request.state = device::DeviceState{};
  request.length = length_of(request);
  if (request.registered.exists()) return request.complete(request, -EINVAL);
  request.state.piece = 1;  // a reference, dropped once all pieces are submitted
  if (!changes(request)) return advance(request, false);
  const uint64_t end = request.offset + request.length;
  // Refuse now: partial sectors would be written before the disk could refuse the rest.
  if (request.op == Op::kWriteZeroes && request.fast_only && !whole_sectors(request.offset, end)) {
    return request.complete(request, -EOPNOTSUPP);
  }
  request.state.first = round_down(request.offset, kSectorBytes);
  request.state.last = round_up(end, kSectorBytes);
  if (device_.guard_.enter(guard_state_, request, !whole_sectors(request.offset, end))) {
    return advance(request, false);
  }
  ++parked_;
  arm_wakeup();
}

void CipherQueue::arm_wakeup() noexcept {
  if (wakeup_armed_) return;
  wakeup_armed_ = true;
  ring_.poll(wakeup_, guard_state_.signal.get(), POLLIN);
}

void CipherQueue::run_granted() noexcept {
  IoRequest* request = device_.guard_.take_granted(guard_state_);
  while (request != nullptr) {
    IoRequest* const following = std::exchange(request->state.next_queued, nullptr);
    --parked_;
    advance(*request, false);
    request = following;
  }
}

// first: the request has waited already, and goes to the front if it must wait again.
void CipherQueue::advance(IoRequest& request, bool first) noexcept {
  while (request.state.progress < request.length && request.state.error == 0) {
    if (free_ == nullptr || (!first && first_waiting_ != nullptr)) {
      return wait_for_piece(request, first);
    }
    Piece& piece = *std::exchange(free_, free_->next_free);
    piece.outer = &request;
    ++request.state.piece;
    start_piece(request, piece);
  }
  release(request);
}

void CipherQueue::wait_for_piece(IoRequest& request, bool first) noexcept {
  if (first || first_waiting_ == nullptr) {
    request.state.next_queued = first_waiting_;
    first_waiting_ = &request;
    if (last_waiting_ == nullptr) last_waiting_ = &request;
    return;
  }
  request.state.next_queued = nullptr;
  last_waiting_->state.next_queued = &request;
  last_waiting_ = &request;
}

void CipherQueue::start_piece(IoRequest& request, Piece& piece) noexcept {
  static_cast<IoRequest&>(piece) = IoRequest{};
  piece.complete = [](IoRequest& self, int32_t error) noexcept {
    auto& done = static_cast<Piece&>(self);
    done.queue->completed(done, error);
  };
  const uint64_t end = request.offset + request.length;
  piece.from = request.offset + request.state.progress;
  // Split at sector boundaries.
  piece.end = std::min(end, round_down(piece.from, kSectorBytes) + kPieceBytes);
  piece.reads_first = false;
  if (request.op == Op::kRead) return start_read(piece, end);
  if (request.op == Op::kWrite) {
    request.state.progress += piece.end - piece.from;
    piece.reads_first = !whole_sectors(piece.from, piece.end);
    return piece.reads_first ? read_sectors(piece) : write_changed(piece);
  }
  start_zeroes(piece, end);
}

void CipherQueue::start_read(Piece& piece, uint64_t end) noexcept {
  IoRequest& request = *piece.outer;
  const uint64_t at = request.state.progress;
  if (!whole_sectors(request.offset, end)) {
    request.state.progress += piece.end - piece.from;
    return read_sectors(piece);
  }
  piece.end = std::min(end, piece.from + kReadBytes);
  request.state.progress += piece.end - piece.from;
  piece.op = Op::kRead;
  piece.offset = piece.from;
  piece.buffer = request.buffer.subspan(at, piece.end - piece.from);
  send(piece);
}

void CipherQueue::start_zeroes(Piece& piece, uint64_t end) noexcept {
  IoRequest& request = *piece.outer;
  const uint64_t next_sector = round_down(piece.from, kSectorBytes) + kSectorBytes;
  const uint64_t whole = round_down(end, kSectorBytes);
  const bool part = piece.from % kSectorBytes != 0 || piece.from >= whole;
  piece.end = part ? std::min(end, next_sector) : whole;
  request.state.progress += piece.end - piece.from;
  if (part) {
    piece.reads_first = true;
    return read_sectors(piece);
  }
  piece.op = request.op;
  piece.offset = piece.from;
  piece.length = piece.end - piece.from;
  piece.fua = request.fua;
  piece.may_punch = request.may_punch;
  piece.fast_only = request.fast_only;
  send(piece);
}

// Reads all sectors that the piece touches into the piece's buffer.
void CipherQueue::read_sectors(Piece& piece) noexcept {
  piece.op = Op::kRead;
  piece.offset = round_down(piece.from, kSectorBytes);
  piece.buffer = {piece.memory, round_up(piece.end, kSectorBytes) - piece.offset};
  send(piece);
}

// Applies the request's bytes to the piece's buffer, which holds the rest of its sectors.
void CipherQueue::write_changed(Piece& piece) noexcept {
  const IoRequest& request = *piece.outer;
  const uint64_t sectors = round_down(piece.from, kSectorBytes);
  const MutableBytes stored{piece.memory, round_up(piece.end, kSectorBytes) - sectors};
  const uint64_t length = piece.end - piece.from;
  const bool writes = request.op == Op::kWrite;
  const Bytes given =
      writes ? Bytes(request.buffer).subspan(piece.from - request.offset, length) : Bytes();
  if (piece.reads_first) {
    std::byte* const at = &stored[piece.from - sectors];
    if (writes) {
      std::memcpy(at, given.data(), length);
    } else {
      std::memset(at, 0, length);
    }
    cipher_.encrypt(sectors, stored, stored);
  } else {
    cipher_.encrypt(sectors, given, stored);
  }
  piece.reads_first = false;
  piece.op = Op::kWrite;
  piece.offset = sectors;
  piece.buffer = stored;
  piece.fua = request.fua;
  send(piece);
}

void CipherQueue::send(Piece& piece) noexcept {
  piece.state = device::DeviceState{};
  piece.error_offset = 0;
  if (piece.op == Op::kRead || piece.op == Op::kWrite) piece.length = piece.buffer.size();
  stored_->submit(piece);
}

void CipherQueue::completed(Piece& piece, int32_t error) noexcept {
  if (error != 0 || piece.op != Op::kRead) return end_piece(piece, error);
  cipher_.decrypt(piece.offset, piece.buffer);
  if (piece.reads_first) return write_changed(piece);
  if (piece.buffer.data() == piece.memory) {
    const IoRequest& request = *piece.outer;
    std::memcpy(&request.buffer[piece.from - request.offset],
                piece.memory + (piece.from - piece.offset), piece.end - piece.from);
  }
  end_piece(piece, 0);
}

void CipherQueue::end_piece(Piece& piece, int32_t error) noexcept {
  IoRequest& request = *piece.outer;
  if (error != 0 && request.state.error == 0) {
    request.state.error = error;
    request.error_offset = std::max(piece.from, piece.error_offset);
  }
  piece.next_free = std::exchange(free_, &piece);
  release(request);
  if (std::exchange(in_waiting_, true)) return;
  while (first_waiting_ != nullptr && free_ != nullptr) {
    IoRequest& next = *first_waiting_;
    first_waiting_ = std::exchange(next.state.next_queued, nullptr);
    if (first_waiting_ == nullptr) last_waiting_ = nullptr;
    advance(next, true);
  }
  in_waiting_ = false;
}

void CipherQueue::release(IoRequest& request) noexcept {
  if (--request.state.piece != 0) return;
  if (changes(request)) device_.guard_.leave(guard_state_, request);
  request.complete(request, request.state.error);
}

}  // namespace strata::cipher
