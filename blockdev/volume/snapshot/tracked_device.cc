// TrackedDevice: sets up the bitmaps, the slow path and the queues.
#include "blockdev/volume/snapshot/tracked_device.h"

#include "blockdev/volume/snapshot/slow_path.h"
#include "blockdev/volume/snapshot/tracked_queue.h"
#include "common/base/check.h"

namespace strata::snapshot {

Result<std::unique_ptr<TrackedDevice>> TrackedDevice::open(Parts parts) {
  std::unique_ptr<TrackedDevice> self(new TrackedDevice(std::move(parts.image)));
  TRY_ASSIGN(self->open_, Bitmap::create());
  TRY_ASSIGN(self->marked_, Bitmap::create());
  TRY_ASSIGN(self->present_, Bitmap::create());
  // Chunks that are marked and present start out open. An unhydrated chunk cannot have been marked,
  // since a chunk is recorded as hydrated before it is opened.
  if (parts.state->tracks()) self->open_->add(parts.state->marks(), Bitmap::kBits);
  self->slow_path_ = std::make_unique<SlowPath>(*self, parts);
  TRY(self->slow_path_->start());
  self->on_close_ = std::move(parts.on_close);
  return self;
}

TrackedDevice::TrackedDevice(std::unique_ptr<device::BlockDevice> image)
    : image_(std::move(image)) {}

TrackedDevice::~TrackedDevice() {
  if (on_close_) on_close_();
  slow_path_.reset();
  CHECK(queue_states_.empty(), "a device was destroyed before its queues");
}

Result<std::unique_ptr<device::BlockQueue>> TrackedDevice::open_queue(ring::Ring& ring) {
  TRY_ASSIGN(auto image, image_->open_queue(ring));
  auto queue = std::make_unique<TrackedQueue>(*this, ring, std::move(image));
  TRY(queue->start());
  return std::unique_ptr<device::BlockQueue>(std::move(queue));
}

ClientActivity TrackedDevice::use() {
  ClientActivity out{.at = std::chrono::steady_clock::now()};
  const MutexLock lock(queue_states_mutex_);
  for (const QueueState* queue_state : queue_states_) {
    out.writing |= queue_state->writing.load(std::memory_order_relaxed) != 0;
    out.held += queue_state->held.load(std::memory_order_relaxed);
    out.requests += queue_state->passed.load(std::memory_order_relaxed);
  }
  return out;
}

}  // namespace strata::snapshot
