// Layer: the base class of filters between a protocol server and a disk. A layer's queue wraps the
// next queue and is a BlockQueue itself, so layers stack in any order.
//
// A layer that must see a request's completion, or hold the request, forwards a shadow: its own
// copy of the request. Shadows are pooled, so nothing is allocated in steady state. A layer that
// only inspects a request forwards the original.
//
// Thread rule: a Layer from any thread, a LayerQueue on its ring's thread only.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <vector>

#include "blockdev/device/block_device.h"
#include "common/base/deadline.h"
#include "common/runtime/ring/ring.h"

namespace strata::layers {

class LayerQueue : public device::BlockQueue {
 public:
  explicit LayerQueue(device::BlockQueue& next) noexcept : next_(next) {}
  ~LayerQueue() override;
  LayerQueue(const LayerQueue&) = delete;
  LayerQueue& operator=(const LayerQueue&) = delete;

  // Releases all held requests and holds no more. The queue still serves new requests.
  virtual void retire() noexcept {}
  // Whether the queue may be destroyed: no shadow is in use, and none of its code is running.
  [[nodiscard]] bool idle() const noexcept { return in_flight_ == 0 && depth_ == 0; }

 protected:
  struct Shadow : device::IoRequest {
    LayerQueue* layer = nullptr;
    device::IoRequest* original = nullptr;
    Shadow* next = nullptr;  // link in the free list, or in a list of the layer
    SteadyTime time{};       // for the layer's use
    int32_t error = 0;       // for the layer's use
    uint64_t number = 0;     // for the layer's use
  };
  // A FIFO queue of shadows.
  class WaitQueue {
   public:
    void push(Shadow& shadow) noexcept;
    Shadow* pop() noexcept;
    [[nodiscard]] Shadow* front() const noexcept { return first_; }

   private:
    Shadow* first_ = nullptr;
    Shadow* last_ = nullptr;
  };
  // Keeps the queue from being idle, for code that continues after completing a request.
  class Busy {
   public:
    explicit Busy(LayerQueue& queue) noexcept : queue_(queue) { ++queue_.depth_; }
    ~Busy() { --queue_.depth_; }
    Busy(const Busy&) = delete;
    Busy& operator=(const Busy&) = delete;

   private:
    LayerQueue& queue_;
  };

  // A shadow with the original's command; nullptr when there is no memory for one.
  [[nodiscard]] Shadow* shadow(device::IoRequest& original) noexcept;
  // Submits the shadow to the next queue; completed() is called for it, possibly at once.
  void pass(Shadow& shadow) noexcept { next_.submit(shadow); }
  // Completes the original with the shadow's result, and frees the shadow. Must be the caller's
  // last use of the queue, unless it holds a Busy.
  void complete_original(Shadow& shadow, int32_t error) noexcept;
  virtual void completed(Shadow& shadow, int32_t error) noexcept {
    complete_original(shadow, error);
  }

  device::BlockQueue& next_;

 private:
  static constexpr size_t kShadowsPerBlock = 32;
  [[nodiscard]] bool grow() noexcept;

  std::vector<std::unique_ptr<std::array<Shadow, kShadowsPerBlock>>> blocks_;
  Shadow* free_ = nullptr;
  uint32_t in_flight_ = 0;
  uint32_t depth_ = 0;
};

class Layer {
 public:
  virtual ~Layer() = default;
  // `next` and this layer must outlive the queue.
  [[nodiscard]] virtual std::unique_ptr<LayerQueue> open(device::BlockQueue& next,
                                                         ring::Ring& ring) = 0;
  // What the device can do with this layer over it.
  [[nodiscard]] virtual device::Capabilities over(device::Capabilities next) const noexcept {
    return next;
  }
};

// Whether the operation modifies data, so that a read-only device refuses it.
[[nodiscard]] inline bool changes(device::Op op) noexcept {
  return op == device::Op::kWrite || op == device::Op::kTrim || op == device::Op::kWriteZeroes;
}

}  // namespace strata::layers
