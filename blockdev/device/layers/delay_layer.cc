// DelayLayer's queue: holds finished requests in a sorted list until they are due.
#include "blockdev/device/layers/delay_layer.h"

#include <algorithm>
#include <cerrno>
#include <utility>

namespace strata::layers {
namespace {

class DelayQueue final : public LayerQueue {
 public:
  DelayQueue(device::BlockQueue& next, ring::Ring& ring, const Latency& latency, TimeSource& time,
             uint64_t seed, SpikeSelector* choice)
      : LayerQueue(next),
        latency_(latency),
        time_(time),
        sampler_(seed),
        choice_(choice),
        alarm_(time.make_alarm(
            ring, [](void* self) noexcept { static_cast<DelayQueue*>(self)->complete_due(); },
            this)) {}

  void submit(device::IoRequest& request) noexcept override {
    if (retired_ || !latency_.active()) return next_.submit(request);
    // No emulated disk has this request, and a copy sends one for every 2 GiB of a hole.
    if (request.op == device::Op::kBlockStatus) return next_.submit(request);
    if (choice_ != nullptr && !choice_->hits(request.op)) return next_.submit(request);
    Shadow* const delayed = shadow(request);
    if (delayed == nullptr) return request.complete(request, -ENOMEM);
    delayed->time =
        std::min(time_.now() + sampler_.sample(latency_.settings()), request.hold_until_max);
    pass(*delayed);
  }

  void retire() noexcept override {
    retired_ = true;
    complete_due();
  }

 private:
  void completed(Shadow& shadow, int32_t error) noexcept override {
    if (retired_ || !latency_.active() || shadow.time <= time_.now())
      return complete_original(shadow, error);
    shadow.error = error;
    insert(shadow);
    if (first_ == &shadow) set_alarm();
  }

  // The wait is capped, so that held requests complete soon after the latency is switched off.
  void set_alarm() noexcept {
    alarm_->set(std::min(first_->time, time_.now() + DelayLayer::kPollInterval));
  }

  // Sorted by due time. Requests mostly finish in that order, and the list is bounded by the
  // protocol server's queue depth.
  void insert(Shadow& shadow) noexcept {
    Shadow** link = &first_;
    if (last_ != nullptr && first_ != nullptr && last_->time <= shadow.time) link = &last_->next;
    while (*link != nullptr && (*link)->time <= shadow.time) link = &(*link)->next;
    shadow.next = *link;
    *link = &shadow;
    if (shadow.next == nullptr) last_ = &shadow;
  }

  void complete_due() noexcept {
    const Busy busy(*this);
    const bool all = retired_ || !latency_.active();
    while (first_ != nullptr && (all || first_->time <= time_.now())) {
      Shadow& due = *first_;
      first_ = std::exchange(due.next, nullptr);
      if (first_ == nullptr) last_ = nullptr;
      complete_original(due, due.error);
    }
    if (first_ != nullptr) set_alarm();
  }

  const Latency& latency_;
  TimeSource& time_;
  LatencySampler sampler_;
  SpikeSelector* const choice_;
  Shadow* first_ = nullptr;
  Shadow* last_ = nullptr;
  bool retired_ = false;
  std::unique_ptr<Alarm> alarm_;
};

}  // namespace

std::unique_ptr<LayerQueue> DelayLayer::open(device::BlockQueue& next, ring::Ring& ring) {
  return std::make_unique<DelayQueue>(next, ring, latency_, time_,
                                      mix_bits(seed_ + queues_.fetch_add(1)), choice_.get());
}

}  // namespace strata::layers
