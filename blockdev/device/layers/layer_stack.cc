// LayerStack: builds the chain of layers from its settings, and swaps it under running queues.
#include "blockdev/device/layers/layer_stack.h"

#include <algorithm>
#include <cerrno>
#include <new>
#include <utility>
#include <variant>
#include <vector>

#include "blockdev/device/layers/cache_queue.h"
#include "blockdev/device/layers/read_only_layer.h"
#include "blockdev/device/layers/sector_layer.h"
#include "common/base/check.h"

namespace strata::layers {

class LayerChain {
 public:
  LayerChain(const std::vector<LayerSpec>& specs, TimeSource& time, metrics::Registry* registry,
             const std::string& volume, uint64_t seed, SteadyTime since, uint32_t block_bytes_min)
      : specs_(specs), since_(since), time_(time), seed_(seed), block_bytes_min_(block_bytes_min) {
    if (block_bytes_min > 1) layers_.push_back(std::make_unique<SectorLayer>(block_bytes_min));
    const bool metered = std::any_of(specs.begin(), specs.end(), [](const LayerSpec& spec) {
      return std::holds_alternative<MeterSpec>(spec);
    });
    if (metered) meter_ = std::make_unique<Meter>(registry, volume);
    for (const LayerSpec& spec : specs) std::visit([this](const auto& one) { add(one); }, spec);
  }

  // Opens the layers' queues on top of `bottom`, innermost first: requests enter at the last.
  [[nodiscard]] std::vector<std::unique_ptr<LayerQueue>> open(device::BlockQueue& bottom,
                                                              ring::Ring& ring) {
    std::vector<std::unique_ptr<LayerQueue>> queues;
    device::BlockQueue* next = &bottom;
    for (auto layer = layers_.rbegin(); layer != layers_.rend(); ++layer) {
      queues.push_back((*layer)->open(*next, ring));
      next = queues.back().get();
    }
    return queues;
  }
  [[nodiscard]] device::Capabilities over(device::Capabilities next) const noexcept {
    for (const auto& layer : layers_) next = layer->over(next);
    return next;
  }
  [[nodiscard]] uint64_t faults() const noexcept {
    uint64_t hits = 0;
    for (const FaultLayer* layer : faults_) hits += layer->hits();
    return hits;
  }
  [[nodiscard]] std::vector<Meter::Snapshot> meter() const {
    std::vector<Meter::Snapshot> out;
    for (size_t kind = 0; meter_ != nullptr && kind < Meter::kKinds; ++kind) {
      out.push_back(meter_->snapshot(kind));
    }
    return out;
  }
  [[nodiscard]] bool is(const std::vector<LayerSpec>& specs,
                        std::optional<SteadyTime> since) const {
    return since == since_ && specs == specs_;
  }
  void end_pauses() noexcept {
    for (PauseLayer* pause : pauses_) pause->release();
  }
  void release() noexcept {
    end_pauses();
    for (const auto& rate : rates_) rate->set({}, time_.now());
    for (const auto& latency : latencies_) latency->set({});
  }

 private:
  void add(const MeterSpec&) { layers_.push_back(std::make_unique<MeterLayer>(*meter_, time_)); }
  void add(const ReadOnlySpec&) { layers_.push_back(std::make_unique<ReadOnlyLayer>()); }
  void add(const RateSettings& settings) {
    rates_.push_back(std::make_unique<RateLimit>());
    rates_.back()->set(settings, time_.now());
    layers_.push_back(std::make_unique<ThrottleLayer>(*rates_.back(), time_));
  }
  void add(const LatencySettings& settings, std::unique_ptr<SpikeSelector> choice = nullptr) {
    latencies_.push_back(std::make_unique<Latency>());
    latencies_.back()->set(settings);
    layers_.push_back(std::make_unique<DelayLayer>(*latencies_.back(), time_,
                                                   seed_ + layers_.size() + 1, std::move(choice)));
  }
  void add(const SpikeSettings& settings) {
    add(settings.latency, std::make_unique<SpikeSelector>(settings, time_, since_));
  }
  void add(const PauseSettings& settings) {
    auto layer = std::make_unique<PauseLayer>(settings, time_, since_);
    pauses_.push_back(layer.get());
    layers_.push_back(std::move(layer));
  }
  void add(const CacheSettings&) {}  // the cache is always directly above the disk
  void add(const FaultSettings& settings) {
    auto layer = std::make_unique<FaultLayer>(settings, time_, since_, block_bytes_min_);
    faults_.push_back(layer.get());
    layers_.push_back(std::move(layer));
  }

  const std::vector<LayerSpec> specs_;
  const SteadyTime since_;
  TimeSource& time_;
  std::unique_ptr<Meter> meter_;  // null without a layer `meter`
  const uint64_t seed_;
  const uint32_t block_bytes_min_;
  std::vector<std::unique_ptr<RateLimit>> rates_;
  std::vector<std::unique_ptr<Latency>> latencies_;
  std::vector<FaultLayer*> faults_;
  std::vector<PauseLayer*> pauses_;
  std::vector<std::unique_ptr<Layer>> layers_;  // outermost first
};

class StackQueue final : public device::BlockQueue {
 public:
  StackQueue(LayerStack& stack, ring::Ring& ring, std::unique_ptr<device::BlockQueue> bottom)
      : stack_(stack),
        ring_(ring),
        bottom_(std::move(bottom)),
        cache_(*bottom_, ring, *stack.cache_, stack.time_),
        delay_(stack.delay_.open(cache_, ring)),
        throttle_(stack.throttle_.open(*delay_, ring)) {
    enter_generation();
  }
  ~StackQueue() override {
    // Outermost first, so that no queue outlives the one that it forwards to.
    for (Layers& one : retired_) take_down(one);
    take_down(now_);
    throttle_.reset();
    delay_.reset();
  }
  StackQueue(const StackQueue&) = delete;
  StackQueue& operator=(const StackQueue&) = delete;

  void submit(device::IoRequest& request) noexcept override {
    if (cache_.dead()) {
      if (!unthrottled_) stop_throttling();
      return request.complete(request, -EIO);
    }
    if (generation_ != stack_.generation_.load(std::memory_order_acquire)) change();
    top_->submit(request);
  }

  void stop_throttling() noexcept override {
    unthrottled_ = true;
    delay_->retire();
    throttle_->retire();
    for (const auto& queue : now_.queues) queue->retire();
  }

 private:
  struct Layers {
    std::shared_ptr<LayerChain> chain;
    std::shared_ptr<PauseLayer> pause;
    std::vector<std::unique_ptr<LayerQueue>> queues;  // innermost first
  };

  static void take_down(Layers& layers) noexcept {
    while (!layers.queues.empty()) layers.queues.pop_back();
  }

  void enter_generation() {
    generation_ = stack_.generation_.load(std::memory_order_acquire);
    now_.chain = stack_.chain();
    now_.queues = now_.chain->open(*throttle_, ring_);
    top_ = now_.queues.empty() ? static_cast<device::BlockQueue*>(throttle_.get())
                               : now_.queues.back().get();
    {
      const MutexLock lock(stack_.mutex_);
      now_.pause = stack_.pause_;
    }
    if (now_.pause) top_ = now_.queues.emplace_back(now_.pause->open(*top_, ring_)).get();
  }

  void change() noexcept {
    Layers old = std::exchange(now_, Layers{});
    enter_generation();
    if (unthrottled_) stop_throttling();
    // Outermost first: released requests enter the layers below, which still exist.
    for (auto queue = old.queues.rbegin(); queue != old.queues.rend(); ++queue) (*queue)->retire();
    retired_.push_back(std::move(old));
    std::erase_if(retired_, [](Layers& layers) {
      const bool idle = std::all_of(layers.queues.begin(), layers.queues.end(),
                                    [](const auto& queue) { return queue->idle(); });
      if (idle) take_down(layers);
      return idle;
    });
  }

  LayerStack& stack_;
  ring::Ring& ring_;
  std::unique_ptr<device::BlockQueue> bottom_;
  CacheQueue cache_;
  std::unique_ptr<LayerQueue> delay_;
  std::unique_ptr<LayerQueue> throttle_;
  Layers now_;
  std::vector<Layers> retired_;
  device::BlockQueue* top_ = nullptr;
  uint64_t generation_ = 0;
  bool unthrottled_ = false;
};

LayerStack::LayerStack(device::BlockDevice& next, TimeSource& time, metrics::Registry* registry,
                       std::string volume, uint64_t seed, std::shared_ptr<VolatileCache> cache,
                       uint32_t block_bytes_min)
    : next_(next),
      time_(time),
      registry_(registry),
      volume_(std::move(volume)),
      seed_(seed),
      block_bytes_min_(block_bytes_min),
      cache_(std::move(cache)),
      throttle_(rate_, time),
      delay_(latency_, time, seed),
      chain_(std::make_shared<LayerChain>(std::vector<LayerSpec>(), time, registry, volume_, seed,
                                          time.now(), block_bytes_min)) {}

LayerStack::~LayerStack() = default;

void LayerStack::set(const StackSettings& settings, std::optional<SteadyTime> since) {
  CHECK(settings.layers.size() <= kLayersMax);
  rate_.set(settings.rate, time_.now());
  latency_.set(settings.latency);
  cache_->resize(cache_bytes(settings.layers));
  if (chain()->is(settings.layers, since)) return;
  auto made = std::make_shared<LayerChain>(settings.layers, time_, registry_, volume_, seed_,
                                           since.value_or(time_.now()), block_bytes_min_);
  const MutexLock lock(mutex_);
  // End the pauses here: a fully paused client sends no new request that would notice the change.
  chain_->end_pauses();
  chain_ = std::move(made);
  generation_.fetch_add(1, std::memory_order_acq_rel);
}

void LayerStack::pause(Duration time) {
  const int64_t us = std::chrono::duration_cast<std::chrono::microseconds>(time).count();
  const MutexLock lock(mutex_);
  if (pause_ == nullptr && us <= 0) return;
  if (pause_ != nullptr) std::exchange(pause_, nullptr)->release();
  if (us > 0) {
    const PauseSettings settings{.window = {.for_us = static_cast<uint64_t>(us)}};
    pause_ = std::make_shared<PauseLayer>(settings, time_, time_.now());
  }
  generation_.fetch_add(1, std::memory_order_acq_rel);
}

void LayerStack::release() {
  pause({});
  rate_.set({}, time_.now());
  latency_.set({});
  chain()->release();
}

std::shared_ptr<LayerChain> LayerStack::chain() const {
  const MutexLock lock(mutex_);
  return chain_;
}

device::Geometry LayerStack::geometry() const noexcept {
  device::Geometry out = next_.geometry();
  out.block_bytes_min = std::max(out.block_bytes_min, block_bytes_min_);
  out.block_bytes_preferred = std::max(out.block_bytes_preferred, block_bytes_min_);
  return out;
}

device::Capabilities LayerStack::capabilities() const noexcept {
  return chain()->over(next_.capabilities());
}

std::vector<Meter::Snapshot> LayerStack::meter() const {
  return chain()->meter();
}

uint64_t LayerStack::faults() const {
  return chain()->faults();
}

Result<std::unique_ptr<device::BlockQueue>> LayerStack::open_queue(ring::Ring& ring) {
  TRY_ASSIGN(auto bottom, next_.open_queue(ring));
  return std::unique_ptr<device::BlockQueue>(
      std::make_unique<StackQueue>(*this, ring, std::move(bottom)));
}

}  // namespace strata::layers
