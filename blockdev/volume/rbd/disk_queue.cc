// DiskQueue: maps block requests to librbd calls, and returns completions to the ring.
#include "blockdev/volume/rbd/disk_queue.h"

#include <sys/eventfd.h>
#include <unistd.h>

#include <cerrno>
#include <span>
#include <thread>
#include <utility>

#include "blockdev/volume/rbd/disk.h"
#include "common/base/check.h"

namespace strata::rbd {
namespace {

using device::IoRequest;
using device::Op;

// DeviceState::step
enum Step : uint8_t { kLast, kSubmitAgain, kQueryingTail };

bool deallocates(const IoRequest& request) noexcept {
  return request.op == Op::kTrim || (request.op == Op::kWriteZeroes && request.may_punch);
}

}  // namespace

Result<std::unique_ptr<device::BlockQueue>> DiskQueue::open(RbdDisk& disk, ring::Ring& ring) {
  UniqueFd event_fd(eventfd(0, EFD_CLOEXEC));
  if (!event_fd.valid()) return errno_error(errno, "opening a queue of an RBD image");
  return std::unique_ptr<device::BlockQueue>(new DiskQueue(disk, ring, std::move(event_fd)));
}

DiskQueue::DiskQueue(RbdDisk& disk, ring::Ring& ring, UniqueFd event_fd)
    : disk_(disk), api_(disk.image().api()), ring_(ring), event_fd_(std::move(event_fd)) {
  notifier_.queue = this;
  notifier_.complete = [](ring::Operation& op, int32_t) noexcept {
    DiskQueue& queue = *static_cast<Notifier&>(op).queue;
    queue.listening_ = false;
    queue.take_served();
    if (queue.in_flight_ > 0) queue.listen();
  };
}

DiskQueue::~DiskQueue() {
  CHECK(in_flight_ == 0 && !listening_, "a queue was destroyed before its requests completed");
  // The thread that completed the last request may still be using the eventfd.
  while (notifying_.load(std::memory_order_acquire) != 0) std::this_thread::yield();
}

void DiskQueue::submit(IoRequest& request) noexcept {
  request.state = {};
  request.state.queue = this;
  if (request.op == Op::kFlush) {
    // Every acknowledged write is on its drives already, so FUA needs nothing either.
    if (!disk_.data_is_gone()) return request.complete(request, 0);
    disk_.record_failed_flush();
    return request.complete(request, -EIO);
  }
  const bool keeps_allocation = request.op == Op::kWriteZeroes && !request.may_punch;
  if (request.op == Op::kCache || request.registered.exists() ||
      (keeps_allocation && request.fast_only)) {
    return request.complete(request, -EOPNOTSUPP);
  }
  const bool reads = request.op == Op::kRead || request.op == Op::kBlockStatus;
  if ((request.op == Op::kWrite || keeps_allocation) && disk_.image().connection().drives_full()) {
    return request.complete(request, -ENOSPC);
  }
  ++in_flight_;
  listen();
  if (request.op == Op::kBlockStatus) return disk_.extents().submit(request);
  if (disk_.lock_deferred() && !reads) {
    request.state.step = kSubmitAgain;
    return disk_.deferred_writes().hold(request);
  }
  if (deallocates(request) && query_tail(request)) return;
  send(request);
}

// librbd trims the end of an object by truncating it. That makes a shorter object longer, which a
// full pool refuses.
bool DiskQueue::query_tail(IoRequest& request) noexcept {
  DataObjects* const objects = disk_.data_objects();
  const uint64_t object_bytes = disk_.object_bytes();
  if (objects == nullptr || object_bytes == 0) return false;
  const uint64_t within = request.offset % object_bytes;
  if (within == 0 || within + request.length < object_bytes) return false;
  request.state.step = kQueryingTail;
  return objects->query_length(request.offset / object_bytes, request.state.piece, &tail_known,
                               &request);
}

// The trim leaves out an object that ends before it: that part reads as zeroes already.
void DiskQueue::tail_known(rados_completion_t completion, void* argument) noexcept {
  auto& request = *static_cast<IoRequest*>(argument);
  RbdDisk& disk = static_cast<DiskQueue*>(request.state.queue)->disk_;
  const ceph::RadosFunctions& api = disk.data_objects()->api();
  const bool known = api.aio_get_return_value(completion) >= 0;
  api.aio_release(completion);
  const uint64_t within = request.offset % disk.object_bytes();
  if (known && request.state.piece <= within) request.state.progress = disk.object_bytes() - within;
  served(request, 0);
}

void DiskQueue::send(IoRequest& request) noexcept {
  request.state.step = kLast;
  if (deallocates(request) && request.state.progress == request.length) return served(request, 0);
  rbd_completion_t completion = nullptr;
  int result = api_.aio_create_completion(&request, &DiskQueue::done, &completion);
  if (result < 0) return served(request, result);
  const rbd_image_t image = disk_.image().handle();
  if (request.op == Op::kRead) {
    result = api_.aio_read(image, request.offset, request.buffer.size(),
                           reinterpret_cast<char*>(request.buffer.data()), completion);
  } else if (request.op == Op::kWrite) {
    result = api_.aio_write(image, request.offset, request.buffer.size(),
                            reinterpret_cast<const char*>(request.buffer.data()), completion);
  } else {
    const bool keeps_allocation = !deallocates(request);
    const uint64_t offset = request.offset + request.state.progress;
    const uint64_t length = request.length - request.state.progress;
    result = api_.aio_write_zeroes(image, offset, length, completion,
                                   keeps_allocation ? RBD_WRITE_ZEROES_FLAG_THICK_PROVISION : 0, 0);
  }
  if (result >= 0) return;
  api_.aio_release(completion);
  served(request, result);
}

void DiskQueue::done(rbd_completion_t completion, void* argument) noexcept {
  auto& request = *static_cast<IoRequest*>(argument);
  DiskQueue& queue = *static_cast<DiskQueue*>(request.state.queue);
  const ssize_t result = queue.api_.aio_get_return_value(completion);
  queue.api_.aio_release(completion);
  if (result < 0) {
    queue.disk_.image().connection().record_result(result);
    return served(request, result == -EDQUOT ? -ENOSPC : static_cast<int32_t>(result));
  }
  const bool cut = request.op == Op::kRead && static_cast<size_t>(result) != request.buffer.size();
  served(request, cut ? -EIO : 0);
}

void DiskQueue::served(IoRequest& request, int32_t error) noexcept {
  DiskQueue& queue = *static_cast<DiskQueue*>(request.state.queue);
  request.state.error = error;
  queue.notifying_.fetch_add(1, std::memory_order_relaxed);
  IoRequest* before = queue.served_.load(std::memory_order_relaxed);
  do {
    request.state.next_queued = before;
  } while (!queue.served_.compare_exchange_weak(before, &request, std::memory_order_acq_rel,
                                                std::memory_order_relaxed));
  // From here on the request may be gone.
  if (before == nullptr) {
    const uint64_t one = 1;
    // The write cannot fail: the eventfd's counter is far from overflow.
    (void)!::write(queue.event_fd_.get(), &one, sizeof one);
  }
  queue.notifying_.fetch_sub(1, std::memory_order_release);
}

void DiskQueue::listen() noexcept {
  if (std::exchange(listening_, true)) return;
  ring_.read(notifier_, event_fd_.get(), std::as_writable_bytes(std::span(&notifier_.count, 1)), 0);
}

void DiskQueue::take_served() noexcept {
  IoRequest* last = served_.exchange(nullptr, std::memory_order_acquire);
  IoRequest* first = nullptr;
  while (last != nullptr) {
    IoRequest* const before = std::exchange(last->state.next_queued, first);
    first = std::exchange(last, before);
  }
  const bool data_gone = disk_.data_is_gone();
  while (first != nullptr) {
    IoRequest& request = *first;
    first = std::exchange(request.state.next_queued, nullptr);
    if (request.state.step == kQueryingTail) {
      send(request);
      continue;
    }
    --in_flight_;
    if (request.state.step == kSubmitAgain && request.state.error == 0) {
      submit(request);
      continue;
    }
    request.complete(request, data_gone ? -EIO : request.state.error);
  }
}

}  // namespace strata::rbd
