// FileQueue: the step that makes writes durable, and which errors mean that writes were lost.

#include <unistd.h>

#include <cerrno>
#include <utility>

#include "blockdev/device/file/allocated.h"
#include "blockdev/device/file/file_queue.h"

namespace strata::device {

void FileQueue::join_sync(IoRequest& request) noexcept {
  // Release the range and the bounce buffer first, so that other requests do not wait for the sync.
  device_.guard_.leave(guard_state_, request);
  if (request.state.bounce != nullptr) release_bounce(request);
  if (device_.file_->is_temporary()) return finish(request, device_.failed_.load() ? -EIO : 0);
  switch (device_.syncs_.join(request, ring_)) {
    case SharedSyncs::Role::kCovered:
      return finish_sync(request, 0);
    case SharedSyncs::Role::kRunner:
      return start_sync(request);
    case SharedSyncs::Role::kLeader:
      ++offloaded_;
      return arm_wakeup();
    case SharedSyncs::Role::kFollower:
      return;
  }
}

void FileQueue::released(IoRequest& leader) noexcept {
  if (leader.state.synced) return finish_sync(leader, leader.state.error);
  device_.syncs_.begin();
  start_sync(leader);
}

void FileQueue::start_sync(IoRequest& request) noexcept {
  request.state.operation.complete = [](ring::Operation& op, int32_t result) noexcept {
    IoRequest& done = *static_cast<RequestOperation&>(op).request;
    static_cast<FileQueue*>(done.state.queue)->synced(done, result);
  };
  ring_.sync(request.state.operation, fd_, true);
}

void FileQueue::synced(IoRequest& request, int32_t result) noexcept {
  // We never cancel: the kernel could not start a worker thread, as at the process limit.
  if (result == -ECANCELED) result = ::fdatasync(fd_) == 0 ? 0 : -errno;
  if ((result == -EINTR || result == -EAGAIN) && ++request.state.attempts <= kAttemptsMax) {
    return ring_.sync(request.state.operation, fd_, true);
  }
  // ENOSPC too: the kernel has dropped the pages that it could not write.
  if (result < 0) device_.fail(result);
  device_.syncs_.end(result);
  finish_sync(request, result);
}

// The leader's followers may belong to other queues on this ring.
void FileQueue::finish_sync(IoRequest& leader, int32_t error) noexcept {
  if (error == 0 && device_.failed_.load()) error = -EIO;
  for (IoRequest* next = &leader; next != nullptr;) {
    IoRequest& request = *std::exchange(next, next->state.next);
    static_cast<FileQueue*>(request.state.queue)->finish(request, error);
  }
}

// A write with RWF_DSYNC has one result for the write and its sync. An error is attributed to the
// sync, unless the write was refused because of its buffer or for lack of free blocks.
bool FileQueue::may_be_sync_error(const IoRequest& request, int32_t error) const noexcept {
  if (error == -ENOSPC || error == -EDQUOT) {
    return !limits_.has_extents ||
           is_allocated(fd_, request.offset + request.state.progress, request.state.piece);
  }
  return error != -EINVAL && error != -EFAULT && error != -EFBIG;
}

}  // namespace strata::device
