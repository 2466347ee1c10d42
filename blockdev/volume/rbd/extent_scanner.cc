// ExtentScanner: the thread, and the conversion of allocated ranges to extents.
#include "blockdev/volume/rbd/extent_scanner.h"

#include <algorithm>
#include <cerrno>
#include <utility>

#include "blockdev/volume/rbd/disk.h"
#include "blockdev/volume/rbd/disk_queue.h"
#include "common/base/thread.h"

namespace strata::rbd {
namespace {

// Limit per request, so that its part of the object map is read quickly.
constexpr uint64_t kResponseBytesMax = 64 * kGiB;

}  // namespace

size_t describe_extents(uint64_t offset, uint64_t length,
                        const std::vector<volume::ByteRange>& data,
                        std::span<device::Extent> into) noexcept {
  const uint64_t end = offset + length;
  uint64_t at = offset;
  size_t count = 0;
  const auto add = [&](uint64_t until, bool hole) {
    if (until <= at || count == into.size()) return;
    if (count > 0 && into[count - 1].hole == hole) {
      into[count - 1].length += until - at;
    } else {
      into[count++] = {.length = until - at, .hole = hole, .zero = hole};
    }
    at = until;
  };
  for (const volume::ByteRange& range : data) {
    add(std::clamp(range.offset, at, end), true);
    // If the hole did not fit, nothing after it does.
    if (at < std::min(range.offset, end)) return count;
    add(std::min(range.offset + range.length, end), false);
  }
  add(end, true);
  return count;
}

ExtentScanner::~ExtentScanner() {
  {
    const MutexLock lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_one();
  if (thread_.joinable()) thread_.join();
}

void ExtentScanner::submit(device::IoRequest& request) noexcept {
  const MutexLock lock(mutex_);
  if (!thread_.joinable()) {
    auto thread = start_thread("looking for the extents of an image", [this] { run(); });
    if (!thread.ok()) return DiskQueue::served(request, -EAGAIN);
    thread_ = std::move(thread).value();
  }
  request.state.next_queued = std::exchange(first_, &request);
  changed_.notify_one();
}

void ExtentScanner::run() noexcept {
  UniqueLock lock(mutex_);
  for (;;) {
    changed_.wait(lock, [this]() REQUIRES(mutex_) { return stopping_ || first_ != nullptr; });
    if (first_ == nullptr) return;
    device::IoRequest& request = *first_;
    first_ = std::exchange(request.state.next_queued, nullptr);
    lock.unlock();
    DiskQueue::served(request, scan(request));
    lock.lock();
  }
}

int32_t ExtentScanner::scan(device::IoRequest& request) noexcept {
  const uint64_t length = std::min(request.length, kResponseBytesMax);
  // To scan a writable image librbd takes its lock, by force if the owner is unresponsive. So
  // without the lock, scan a read-only handle.
  std::unique_ptr<Image> to_read;
  if (disk_.lock() != nullptr && !disk_.lock()->held()) {
    auto opened = disk_.image().open_again_to_read();
    if (!opened.ok()) return -EIO;
    to_read = std::move(opened).value();
  }
  const auto data = (to_read ? *to_read : disk_.image()).changes("", request.offset, length, false);
  if (!data.ok()) return -EIO;
  request.extent_count = describe_extents(request.offset, length, *data, request.extents);
  return 0;
}

}  // namespace strata::rbd
