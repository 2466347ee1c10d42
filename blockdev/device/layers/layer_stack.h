// LayerStack: a BlockDevice that adds rate limits and layers to a disk, reconfigurable while in
// use.
//
//   request -> layer 1 -> ... -> layer n -> throttle -> delay -> volatile cache -> disk
//
// Throttle, delay and cache are always there, and pass requests on untouched while they are
// switched off. The layers are a list that is replaced as a whole: each queue notices at its next
// request, releases the requests that the old layers hold, and destroys those layers when the last
// request has left them.
//
// Thread rule: as for any BlockDevice; set() and the statistics from any thread.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>

#include "blockdev/device/block_device.h"
#include "blockdev/device/layers/delay_layer.h"
#include "blockdev/device/layers/layer_spec.h"
#include "blockdev/device/layers/meter_layer.h"
#include "blockdev/device/layers/throttle_layer.h"
#include "common/base/mutex.h"

namespace strata::layers {

// The layers built from one StackSettings, with the state that their queues share.
class LayerChain;
class PauseLayer;

class LayerStack final : public device::BlockDevice {
 public:
  // next, time and registry (if any) outlive the stack. `volume` names it in the metrics; the seed
  // decides the delays. A cache supplied by the caller keeps its writes after the stack is gone.
  // Requests must be aligned to block_bytes_min, a power of two.
  LayerStack(device::BlockDevice& next, TimeSource& time, metrics::Registry* registry,
             std::string volume, uint64_t seed,
             std::shared_ptr<VolatileCache> cache = std::make_shared<VolatileCache>(),
             uint32_t block_bytes_min = 1);
  ~LayerStack() override;

  // The caller ensures at most kLayersMax layers. Their time windows count from `since`, or from
  // now. If the layers and `since` are unchanged, the layers keep their state.
  void set(const StackSettings& settings, std::optional<SteadyTime> since = {});
  // Holds new requests above all layers for `time`; zero ends the pause.
  void pause(Duration time);
  // Stops the layers from holding requests, until the next set(). Used at shutdown.
  void release();

  [[nodiscard]] device::Geometry geometry() const noexcept override;
  [[nodiscard]] device::Capabilities capabilities() const noexcept override;
  [[nodiscard]] Result<std::unique_ptr<device::BlockQueue>> open_queue(ring::Ring& ring) override;

  // Combined statistics of the `meter` layers, by kind of request; empty if there is none. Without
  // a registry, they restart when set() replaces the layers.
  [[nodiscard]] std::vector<Meter::Snapshot> meter() const;
  [[nodiscard]] uint64_t iops_credit() const { return rate_.iops_credit(time_.now()); }
  [[nodiscard]] uint64_t bytes_credit() const { return rate_.bytes_credit(time_.now()); }
  // Requests that the fault layers have hit since they were set.
  [[nodiscard]] uint64_t faults() const;

 private:
  friend class StackQueue;
  [[nodiscard]] std::shared_ptr<LayerChain> chain() const;

  device::BlockDevice& next_;
  TimeSource& time_;
  RateLimit rate_;
  Latency latency_;
  metrics::Registry* const registry_;
  const std::string volume_;
  const uint64_t seed_;
  const uint32_t block_bytes_min_;
  const std::shared_ptr<VolatileCache> cache_;
  ThrottleLayer throttle_;
  DelayLayer delay_;
  mutable Mutex mutex_;
  std::shared_ptr<LayerChain> chain_ GUARDED_BY(mutex_);
  std::shared_ptr<PauseLayer> pause_ GUARDED_BY(mutex_);  // null: none
  std::atomic<uint64_t> generation_{0};
};

}  // namespace strata::layers
