// DeferredWrites: the thread that acquires the lock.
#include "blockdev/volume/rbd/deferred_writes.h"

#include <cerrno>
#include <utility>

#include "blockdev/volume/rbd/disk.h"
#include "blockdev/volume/rbd/disk_queue.h"
#include "common/base/log.h"
#include "common/base/thread.h"

namespace strata::rbd {

DeferredWrites::~DeferredWrites() {
  if (thread_.joinable()) thread_.join();
}

void DeferredWrites::hold(device::IoRequest& request) noexcept {
  const MutexLock lock(mutex_);
  if (waiting_.empty()) {
    // The previous thread is done waiting, so the join is quick.
    if (thread_.joinable()) thread_.join();
    auto thread = start_thread("taking a volume over", [this] { run(); });
    if (!thread.ok()) return DiskQueue::served(request, -EAGAIN);
    thread_ = std::move(thread).value();
  }
  waiting_.push_back(&request);
}

void DeferredWrites::run() noexcept {
  const Status entered = disk_.lock()->enter_deferred();
  int32_t error = 0;
  if (!entered.ok()) {
    log::warning("volume.write_refused", {{"reason", entered.error().message}});
    error = entered.error().code == Code::kConflict ? -EPERM : -EIO;
  }
  const MutexLock lock(mutex_);
  for (device::IoRequest* request : std::exchange(waiting_, {})) DiskQueue::served(*request, error);
}

}  // namespace strata::rbd
