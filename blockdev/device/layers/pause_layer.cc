// PauseLayer's queue: holds requests and polls for the end of the pause.
#include "blockdev/device/layers/pause_layer.h"

#include <cerrno>

namespace strata::layers {

class PauseQueue final : public LayerQueue {
 public:
  PauseQueue(device::BlockQueue& next, ring::Ring& ring, const PauseLayer& layer)
      : LayerQueue(next),
        layer_(layer),
        alarm_(layer.time_.make_alarm(
            ring, [](void* self) noexcept { static_cast<PauseQueue*>(self)->resume(); }, this)) {}

  void submit(device::IoRequest& request) noexcept override {
    const bool first = waiting_.front() == nullptr;
    if (!is_target(layer_.on_, request.op) || (first && !paused())) return next_.submit(request);
    Shadow* const held = shadow(request);
    if (held == nullptr) return request.complete(request, -ENOMEM);
    waiting_.push(*held);
    if (first) schedule_poll();
  }

  void retire() noexcept override {
    retired_ = true;
    resume();
  }

 private:
  [[nodiscard]] bool paused() const { return !retired_ && layer_.holds(); }
  void schedule_poll() { alarm_->set(layer_.time_.now() + PauseLayer::kPollInterval); }

  void resume() noexcept {
    const Busy busy(*this);
    const bool over = !paused();
    while (Shadow* const front = waiting_.front()) {
      if (!over && layer_.time_.now() < front->hold_until_max) return schedule_poll();
      pass(*waiting_.pop());
    }
  }

  const PauseLayer& layer_;
  WaitQueue waiting_;
  bool retired_ = false;
  std::unique_ptr<Alarm> alarm_;
};

std::unique_ptr<LayerQueue> PauseLayer::open(device::BlockQueue& next, ring::Ring& ring) {
  return std::make_unique<PauseQueue>(next, ring, *this);
}

}  // namespace strata::layers
