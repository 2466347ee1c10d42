// WriteTracker: the device and queue that count, record and refuse writes.
#include "blockdev/volume/write_tracker.h"

#include <algorithm>
#include <cerrno>
#include <utility>

#include "blockdev/device/layers/layer.h"

namespace strata::volume {

class WriteTracker::Queue final : public layers::LayerQueue {
 public:
  Queue(WriteTracker& tracker, const std::atomic<bool>& closed,
        std::unique_ptr<device::BlockQueue> disk)
      : LayerQueue(*disk), tracker_(tracker), closed_(closed), disk_(std::move(disk)) {
    const MutexLock lock(tracker_.mutex_);
    tracker_.counts_.push_back(&writing_);
  }
  ~Queue() override {
    const MutexLock lock(tracker_.mutex_);
    std::erase(tracker_.counts_, &writing_);
  }

  void submit(device::IoRequest& request) noexcept override {
    if (!layers::changes(request.op)) return next_.submit(request);
    writing_.fetch_add(1);
    const bool closed = closed_.load();
    if (Shadow* const passed = closed ? nullptr : shadow(request)) return pass(*passed);
    end_write();
    request.complete(request, closed ? -EPERM : -ENOMEM);
  }
  void stop_throttling() noexcept override { next_.stop_throttling(); }

 private:
  // A failed write is recorded too: it may have changed part of its range.
  void completed(Shadow& passed, int32_t error) noexcept override {
    const device::IoRequest& request = *passed.original;
    if (tracker_.tracking_.load()) tracker_.record({request.offset, device::length_of(request)});
    end_write();
    complete_original(passed, error);
  }
  // Only this queue's thread changes the count.
  void end_write() noexcept {
    writing_.store(writing_.load(std::memory_order_relaxed) - 1, std::memory_order_release);
  }

  WriteTracker& tracker_;
  const std::atomic<bool>& closed_;
  const std::unique_ptr<device::BlockQueue> disk_;
  std::atomic<uint32_t> writing_{0};
};

class WriteTracker::Disk final : public device::BlockDevice {
 public:
  Disk(WriteTracker& tracker, const std::atomic<bool>& closed,
       std::unique_ptr<device::BlockDevice> disk)
      : tracker_(tracker), closed_(closed), disk_(std::move(disk)) {}
  [[nodiscard]] device::Geometry geometry() const noexcept override { return disk_->geometry(); }
  [[nodiscard]] device::Capabilities capabilities() const noexcept override {
    return disk_->capabilities();
  }
  [[nodiscard]] Result<std::unique_ptr<device::BlockQueue>> open_queue(ring::Ring& ring) override {
    TRY_ASSIGN(auto queue, disk_->open_queue(ring));
    return std::unique_ptr<device::BlockQueue>(
        std::make_unique<Queue>(tracker_, closed_, std::move(queue)));
  }

 private:
  WriteTracker& tracker_;
  const std::atomic<bool>& closed_;
  const std::unique_ptr<device::BlockDevice> disk_;
};

std::unique_ptr<device::BlockDevice> WriteTracker::over(std::unique_ptr<device::BlockDevice> disk,
                                                        const std::atomic<bool>& closed) {
  return std::make_unique<Disk>(*this, closed, std::move(disk));
}

bool WriteTracker::writes_in_flight() const {
  const MutexLock lock(mutex_);
  return std::ranges::any_of(counts_, [](const auto* count) { return count->load() != 0; });
}

void WriteTracker::record(ByteRange range) {
  const MutexLock lock(mutex_);
  written_.add(range);
}

std::optional<RangeSet> WriteTracker::take_written() {
  const MutexLock lock(mutex_);
  RangeSet written = std::exchange(written_, {});
  if (!tracking_.exchange(true)) return std::nullopt;
  return written;
}

void WriteTracker::stop_tracking() {
  const MutexLock lock(mutex_);
  tracking_ = false;
  written_ = {};
}

}  // namespace strata::volume
