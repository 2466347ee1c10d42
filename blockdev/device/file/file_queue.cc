// FileQueue: the steps of reads, writes and zeroing, and the bounce buffers for unaligned I/O.
#include "blockdev/device/file/file_queue.h"

#include <fcntl.h>
#include <linux/falloc.h>
#include <linux/fs.h>
#include <poll.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "blockdev/device/file/allocated.h"
#include "common/base/check.h"

namespace strata::device {
namespace {

constexpr uint64_t kPageBytes = 4096;
constexpr uint64_t kZeroBytes = 256 * kKiB;
// Buffered writes up to this size are made synchronously. On ext4, io_uring hands them to a kernel
// worker thread, which costs several times as much as the copy.
constexpr uint64_t kCachedWriteBytesMax = 128 * kKiB;

// The page cache keeps the data of one write call as one folio, and a later 4 KiB write visits
// every block of the folio. At 1 MiB that dominates the write's cost.
constexpr uint64_t kCachedPieceBytes = 64 * kKiB;

// DeviceState::step: what the completion in progress means.
enum Step : uint8_t { kDirect, kBounceRead, kPartRead, kBounceWrite, kZeroWrite, kAllocate };

// Source for zeroes that must be written as data. Never modified; lives in .bss.
alignas(kPageBytes) constinit std::byte zero_bytes[kZeroBytes] = {};

bool writes(const IoRequest& request) noexcept {
  return request.op == Op::kWrite || request.op == Op::kTrim || request.op == Op::kWriteZeroes;
}

bool is_fast_zero(const IoRequest& request) noexcept {
  return request.op == Op::kWriteZeroes && request.fast_only;
}

uint64_t end_of(const IoRequest& request) noexcept {
  return request.offset + request.length;
}

// The request's current position in its registered buffer.
ring::RegisteredAddress buffer_position(const IoRequest& request) noexcept {
  return {request.registered.index, request.registered.start + request.state.progress};
}

}  // namespace

void FileQueue::FreeAligned::operator()(std::byte* memory) const noexcept {
  std::free(memory);
}

FileQueue::FileQueue(FileDevice& device, ring::Ring& ring)
    : device_(device), ring_(ring), limits_(device.limits_), fd_(device.file_->descriptor()) {
  wakeup_.queue = this;
  wakeup_.complete = [](ring::Operation& op, int32_t) noexcept {
    FileQueue& queue = *static_cast<Wakeup&>(op).queue;
    queue.wakeup_armed_ = false;
    queue.run_granted();
    queue.take_returned();
    if (queue.parked_ > 0 || queue.offloaded_ > 0) queue.arm_wakeup();
  };
}

FileQueue::~FileQueue() {
  CHECK(parked_ == 0 && offloaded_ == 0 && !wakeup_armed_,
        "a block queue was destroyed before its requests completed");
  if (guard_state_.signal.valid()) device_.guard_.remove(guard_state_);
  if (registered_) ring_.unregister_file(fd_);
}

Status FileQueue::start() {
  TRY(device_.guard_.add(guard_state_));
  // Only an optimization: it saves a descriptor lookup per request.
  registered_ = ring_.register_file(fd_).ok();
  return {};
}

void FileQueue::submit(IoRequest& request) noexcept {
  request.state = DeviceState{};
  request.state.queue = this;
  request.state.operation.request = &request;
  request.state.operation.complete = [](ring::Operation& op, int32_t result) noexcept {
    IoRequest& done = *static_cast<RequestOperation&>(op).request;
    static_cast<FileQueue*>(done.state.queue)->completed(done, result);
  };
  request.length = length_of(request);
  if (request.registered.exists() && !takes_registered(request)) return finish(request, -EINVAL);
  if (request.op == Op::kBlockStatus) {
    ++offloaded_;
    arm_wakeup();
    return device_.scanner_.submit(request);
  }
  if ((request.op == Op::kFlush || writes(request)) &&
      device_.failed_.load(std::memory_order_relaxed)) {
    return finish(request, -EIO);
  }
  if (writes(request)) {
    if (limits_.read_only) return finish(request, -EPERM);
    if (is_fast_zero(request) && !zeroes_fast(request)) {
      return finish(request, -EOPNOTSUPP);
    }
    if (!has_space_for(request)) return finish(request, -ENOSPC);
    request.state.write_out_zeroes = !limits_.can_deallocate;
    request.state.first = round_down(request.offset, limits_.block);
    request.state.last = round_up(end_of(request), limits_.block);
    if (limits_.block > 1 &&
        !device_.guard_.enter(guard_state_, request, !covers_blocks(request))) {
      ++parked_;
      return arm_wakeup();
    }
  }
  next_step(request);
}

bool FileQueue::has_space_for(const IoRequest& request) const noexcept {
  if (device_.space_ == nullptr || device_.space_->may_grow()) return true;
  const bool punches =
      request.op == Op::kTrim || (request.op == Op::kWriteZeroes && request.may_punch);
  if (punches && limits_.can_deallocate) return true;
  return is_allocated(fd_, request.offset, request.length);
}

bool FileQueue::covers_blocks(const IoRequest& request) const noexcept {
  return ((request.offset | request.length) & (limits_.block - 1)) == 0;
}

bool FileQueue::takes_registered(const IoRequest& request) const noexcept {
  const bool moves = request.op == Op::kRead || request.op == Op::kWrite;
  return moves && limits_.block > 1 && covers_blocks(request);
}

int FileQueue::write_flags(const IoRequest& request) const noexcept {
  const bool durable = request.fua && request.op == Op::kWrite;
  // With buffered I/O, one result could not distinguish a refused write from lost earlier ones.
  return durable && limits_.block > 1 && limits_.flushes_flagged_writes ? RWF_DSYNC : 0;
}

// Whether the range has a whole unit to deallocate. Its unaligned edges are written as data.
bool FileQueue::zeroes_fast(const IoRequest& request) const noexcept {
  return limits_.can_deallocate && round_up(request.offset, limits_.deallocate) <
                                       round_down(end_of(request), limits_.deallocate);
}

bool FileQueue::aligned(const IoRequest& request) const noexcept {
  const uint64_t at = request.offset + request.state.progress;
  const uint64_t left = request.length - request.state.progress;
  const auto address = reinterpret_cast<uintptr_t>(request.buffer.data()) + request.state.progress;
  if (((at | left) & (limits_.block - 1)) != 0) return false;
  return request.registered.exists() || (address & (limits_.memory - 1)) == 0;
}

void FileQueue::next_step(IoRequest& request) noexcept {
  DeviceState& state = request.state;
  if (request.op == Op::kFlush) return join_sync(request);
  if (state.progress < request.length) {
    switch (request.op) {
      case Op::kRead:
        return step_read(request);
      case Op::kWrite:
        return step_write(request);
      case Op::kCache:
        // A buffered read fills the page cache; a direct read warms the disk's cache.
        if (want_bounce(request)) read_bounce(request);
        return;
      default:
        return step_zero(request);
    }
  }
  // Emulate FUA with a sync: deallocation lacks it, and so do writes on some filesystems.
  if (writes(request) && write_flags(request) == 0) {
    device_.syncs_.mark_dirty();
    if (request.fua) return join_sync(request);
  }
  finish(request, 0);
}

void FileQueue::step_read(IoRequest& request) noexcept {
  DeviceState& state = request.state;
  const uint64_t at = request.offset + state.progress;
  if (aligned(request)) {
    state.step = kDirect;
    state.piece = request.length - state.progress;
    if (request.registered.exists()) {
      return ring_.read_registered(state.operation, fd_, buffer_position(request), state.piece, at);
    }
    return ring_.read(state.operation, fd_, request.buffer.subspan(state.progress), at);
  }
  if (want_bounce(request)) read_bounce(request);
}

void FileQueue::step_write(IoRequest& request) noexcept {
  DeviceState& state = request.state;
  const uint64_t at = request.offset + state.progress;
  if (aligned(request)) {
    state.step = kDirect;
    state.piece = request.length - state.progress;
    if (request.registered.exists()) {
      return ring_.write_registered(state.operation, fd_, buffer_position(request), state.piece, at,
                                    write_flags(request));
    }
    if (limits_.block == 1) return write_cached(request, at);
    return ring_.write(state.operation, fd_, request.buffer.subspan(state.progress), at,
                       write_flags(request));
  }
  if (!want_bounce(request)) return;
  const uint64_t whole = round_down(end_of(request), limits_.block);
  if (at % limits_.block != 0 || at >= whole) return step_part(request, at);
  state.piece = std::min(whole - at, kBounceBytes);
  std::memcpy(state.bounce, request.buffer.data() + state.progress, state.piece);
  write_back(request);
}

void FileQueue::write_cached(IoRequest& request, uint64_t at) noexcept {
  DeviceState& state = request.state;
  state.piece = std::min(state.piece, kCachedPieceBytes - at % kCachedPieceBytes);
  const MutableBytes piece = request.buffer.subspan(state.progress, state.piece);
  if (request.length > kCachedWriteBytesMax) return ring_.write(state.operation, fd_, piece, at);
  const ssize_t put = ::pwrite(fd_, piece.data(), piece.size(), static_cast<off_t>(at));
  completed(request, put < 0 ? -errno : static_cast<int32_t>(put));
}

// Reads as many blocks as fit into the bounce buffer, from the request's current position.
void FileQueue::read_bounce(IoRequest& request) noexcept {
  DeviceState& state = request.state;
  const uint64_t start = round_down(request.offset + state.progress, limits_.block);
  const uint64_t end = std::min(round_up(end_of(request), limits_.block), start + kBounceBytes);
  state.step = kBounceRead;
  state.piece = end - start;
  ring_.read(state.operation, fd_, {state.bounce, state.piece}, start);
}

void FileQueue::step_zero(IoRequest& request) noexcept {
  DeviceState& state = request.state;
  if (is_fast_zero(request) && !state.deallocated) {
    state.progress = round_up(request.offset, limits_.deallocate) - request.offset;
  }
  const uint64_t at = request.offset + state.progress;
  const uint64_t whole = round_down(end_of(request), limits_.block);
  if (at % limits_.block != 0 || at >= whole) {
    if (want_bounce(request)) step_part(request, at);
    return;
  }
  const uint64_t last_unit = round_down(whole, limits_.deallocate);
  if (!state.write_out_zeroes && at % limits_.deallocate == 0 && at < last_unit) {
    if (state.deallocated) return moved(request, last_unit - at);
    return deallocate(request, at, last_unit - at);
  }
  uint64_t bytes = std::min(whole - at, kZeroBytes);
  if (!state.write_out_zeroes) {
    bytes = std::min(bytes, round_up(at + 1, limits_.deallocate) - at);
  }
  state.step = kZeroWrite;
  state.piece = bytes;
  ring_.write(state.operation, fd_, {zero_bytes, bytes}, at);
}

void FileQueue::deallocate(IoRequest& request, uint64_t at, uint64_t bytes) noexcept {
  const bool punch = request.op == Op::kTrim || request.may_punch;
  request.state.step = kAllocate;
  request.state.piece = bytes;
  ring_.allocate(request.state.operation, fd_,
                 (punch ? FALLOC_FL_PUNCH_HOLE : FALLOC_FL_ZERO_RANGE) | FALLOC_FL_KEEP_SIZE, at,
                 bytes);
}

// Starts a read-modify-write of the block around `at`. state.piece is the length to modify.
void FileQueue::step_part(IoRequest& request, uint64_t at) noexcept {
  const uint64_t block = round_down(at, limits_.block);
  request.state.step = kPartRead;
  request.state.piece = std::min(end_of(request), block + limits_.block) - at;
  ring_.read(request.state.operation, fd_, {request.state.bounce, limits_.block}, block);
}

// Writes whole blocks from the bounce buffer: a partly modified block, or `piece` bytes.
void FileQueue::write_back(IoRequest& request) noexcept {
  DeviceState& state = request.state;
  const uint64_t at = request.offset + state.progress;
  const uint64_t start = round_down(at, limits_.block);
  const uint64_t bytes = round_up(at + state.piece, limits_.block) - start;
  state.step = kBounceWrite;
  ring_.write(state.operation, fd_, {state.bounce, bytes}, start, write_flags(request));
}

// Repeats the current step synchronously and returns its result.
int32_t FileQueue::do_blocking(const IoRequest& request) const noexcept {
  const DeviceState& state = request.state;
  const uint64_t at = request.offset + state.progress;
  const auto start = static_cast<off_t>(round_down(at, limits_.block));
  const int flags = write_flags(request);
  const auto write = [&](std::byte* data, uint64_t bytes, off_t to) {
    const iovec part{data, bytes};
    return ::pwritev2(fd_, &part, 1, to, flags);
  };
  ssize_t done = -1;
  switch (state.step) {
    case kAllocate:
      done = ::fallocate(fd_,
                         (request.op == Op::kTrim || request.may_punch ? FALLOC_FL_PUNCH_HOLE
                                                                       : FALLOC_FL_ZERO_RANGE) |
                             FALLOC_FL_KEEP_SIZE,
                         static_cast<off_t>(at), static_cast<off_t>(state.piece));
      break;
    case kZeroWrite:
      done = write(zero_bytes, state.piece, static_cast<off_t>(at));
      break;
    case kBounceRead:
      done = ::pread(fd_, state.bounce, state.piece, start);
      break;
    case kPartRead:
      done = ::pread(fd_, state.bounce, limits_.block, start);
      break;
    case kBounceWrite:
      done =
          write(state.bounce,
                round_up(at + state.piece, limits_.block) - round_down(at, limits_.block), start);
      break;
    default: {
      if (request.registered.exists()) return -EAGAIN;  // its memory is the driver's
      std::byte* const data = request.buffer.data() + state.progress;
      done = request.op == Op::kWrite ? write(data, state.piece, static_cast<off_t>(at))
                                      : ::pread(fd_, data, state.piece, static_cast<off_t>(at));
    }
  }
  return done < 0 ? -errno : static_cast<int32_t>(done);
}

void FileQueue::completed(IoRequest& request, int32_t result) noexcept {
  DeviceState& state = request.state;
  // We never cancel: the kernel could not start a worker thread, as at the process limit.
  if (result == -ECANCELED) result = do_blocking(request);
  if (result == -EINTR || result == -EAGAIN) return moved(request, 0);
  if (state.step == kAllocate &&
      (result == -EOPNOTSUPP || result == -ENOSYS || result == -EINVAL)) {
    if (request.fast_only) return finish(request, -EOPNOTSUPP);
    state.write_out_zeroes = true;
    return next_step(request);
  }
  if (result < 0) {
    const bool syncs = state.step != kPartRead && write_flags(request) != 0;
    if (syncs && may_be_sync_error(request, result)) device_.fail(result);
    return finish(request, result);
  }
  const auto bytes = static_cast<uint64_t>(result);
  const uint64_t at = request.offset + state.progress;
  const uint64_t lead = at & (limits_.block - 1);
  switch (state.step) {
    case kAllocate:
      if (!is_fast_zero(request)) return moved(request, state.piece);
      state.deallocated = true;
      state.progress = 0;
      return next_step(request);
    case kDirect:
      return moved(request, bytes == state.piece ? bytes : round_down(bytes, limits_.block));
    case kZeroWrite:
      return moved(request, round_down(bytes, limits_.block));
    case kBounceRead:
      if (bytes < state.piece) return moved(request, 0);
      return copy_out(request);
    case kPartRead:
      if (bytes < limits_.block) return moved(request, 0);
      if (request.op == Op::kWrite) {
        std::memcpy(state.bounce + lead, request.buffer.data() + state.progress, state.piece);
      } else {
        std::memset(state.bounce + lead, 0, state.piece);
      }
      return write_back(request);
    case kBounceWrite:
      return moved(request, bytes < round_up(lead + state.piece, limits_.block) ? 0 : state.piece);
    default:
      CHECK(false, "unknown step");
  }
}

void FileQueue::copy_out(IoRequest& request) noexcept {
  DeviceState& state = request.state;
  const uint64_t lead = (request.offset + state.progress) & (limits_.block - 1);
  const uint64_t bytes = std::min(state.piece - lead, request.length - state.progress);
  if (request.op == Op::kRead) {
    std::memcpy(request.buffer.data() + state.progress, state.bounce + lead, bytes);
  }
  moved(request, bytes);
}

void FileQueue::moved(IoRequest& request, uint64_t bytes) noexcept {
  DeviceState& state = request.state;
  state.progress += bytes;
  state.attempts = bytes == 0 ? state.attempts + 1 : 0;
  // Steps transfer no bytes if the image is shorter than its volume.
  if (state.attempts > kAttemptsMax) return finish(request, -EIO);
  next_step(request);
}

void FileQueue::finish(IoRequest& request, int32_t error) noexcept {
  if (error != 0) {
    request.error_offset = request.offset + request.state.progress;
    if (writes(request)) device_.syncs_.mark_dirty();  // part of it may have been done
  }
  if (request.state.bounce != nullptr) release_bounce(request);
  if (request.state.guard != 0) device_.guard_.leave(guard_state_, request);
  request.complete(request, error);
}

// True: the request has a bounce buffer. False: it waits for one, or has failed.
bool FileQueue::want_bounce(IoRequest& request) noexcept {
  if (request.state.bounce != nullptr) return true;
  if (free_bounce_count_ == 0 && bounce_count_ < kBounceBuffers) {
    auto* memory = static_cast<std::byte*>(std::aligned_alloc(kPageBytes, kBounceBytes));
    if (memory != nullptr) {
      bounces_[bounce_count_++].reset(memory);
      free_bounces_[free_bounce_count_++] = memory;
    } else if (bounce_count_ == 0) {
      finish(request, -ENOMEM);
      return false;
    }
  }
  if (free_bounce_count_ == 0) {
    (first_waiting_ == nullptr ? first_waiting_ : last_waiting_->state.next_queued) = &request;
    last_waiting_ = &request;
    return false;
  }
  request.state.bounce = free_bounces_[--free_bounce_count_];
  return true;
}

void FileQueue::release_bounce(IoRequest& request) noexcept {
  std::byte* const memory = std::exchange(request.state.bounce, nullptr);
  IoRequest* const waiter = first_waiting_;
  if (waiter == nullptr) {
    free_bounces_[free_bounce_count_++] = memory;
    return;
  }
  first_waiting_ = std::exchange(waiter->state.next_queued, nullptr);
  waiter->state.bounce = memory;
  next_step(*waiter);
}

void FileQueue::arm_wakeup() noexcept {
  if (wakeup_armed_) return;
  wakeup_armed_ = true;
  ring_.poll(wakeup_, guard_state_.signal.get(), POLLIN);
}

void FileQueue::run_granted() noexcept {
  IoRequest* request = device_.guard_.take_granted(guard_state_);
  while (request != nullptr) {
    IoRequest* const following = std::exchange(request->state.next_queued, nullptr);
    --parked_;
    next_step(*request);
    request = following;
  }
}

void FileQueue::hand_back(IoRequest& request) noexcept {
  FileQueue& queue = *static_cast<FileQueue*>(request.state.queue);
  // Signal under the mutex: once it is released, the queue may be destroyed.
  const MutexLock lock(queue.returned_mutex_);
  request.state.next_queued = std::exchange(queue.returned_, &request);
  RangeGuard::signal(queue.guard_state_);
}

void FileQueue::take_returned() noexcept {
  if (offloaded_ == 0) return;
  IoRequest* request = nullptr;
  {
    const MutexLock lock(returned_mutex_);
    request = std::exchange(returned_, nullptr);
  }
  while (request != nullptr) {
    IoRequest* const following = std::exchange(request->state.next_queued, nullptr);
    --offloaded_;
    if (request->op == Op::kBlockStatus) {
      finish(*request, request->state.error);
    } else {
      released(*request);
    }
    request = following;
  }
}

}  // namespace strata::device
