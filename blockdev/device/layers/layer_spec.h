// Parses and formats layer specifications, as used on the command line and in volume metadata.
// docs/reference/layers.md is the manual.
//
//   layer    = kind [ ":" option *( "," option ) ]
//   meter | read-only
//   throttle:iops=500,throughput=20M
//   delay:2ms   delay:median=500us,p99=4ms
//   fault:on=write,effect=torn,probability=0.01,seed=7,after=100,times=3,from=0,to=1G
//   delay:200ms,on=read,probability=5%   pause:start=10s,for=2s,every=60s
//   volatile-cache:size=64M
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "blockdev/device/layers/delay_layer.h"
#include "blockdev/device/layers/fault_layer.h"
#include "blockdev/device/layers/latency.h"
#include "blockdev/device/layers/pause_layer.h"
#include "blockdev/device/layers/rate_limit.h"
#include "blockdev/device/layers/volatile_cache.h"
#include "common/base/result.h"

namespace strata::layers {

inline constexpr size_t kLayersMax = 8;  // of one volume
inline constexpr size_t kLayerTextBytesMax = 256;

struct MeterSpec {
  bool operator==(const MeterSpec&) const = default;
};
struct ReadOnlySpec {
  bool operator==(const ReadOnlySpec&) const = default;
};
using LayerSpec = std::variant<MeterSpec, ReadOnlySpec, RateSettings, LatencySettings,
                               FaultSettings, SpikeSettings, PauseSettings, CacheSettings>;

// kInvalidArgument says which option is wrong and what would be right.
[[nodiscard]] Result<LayerSpec> parse_layer(std::string_view text);
// The canonical text of the layer; round-trips through parse_layer().
[[nodiscard]] std::string format_layer(const LayerSpec& spec);

// Whether a program that reads volumes up to format version 7 knows the layer with its options.
[[nodiscard]] bool fits_format_v7(const LayerSpec& spec);
// The size of the layer `volatile-cache`; 0: there is none.
[[nodiscard]] uint64_t cache_bytes(const std::vector<LayerSpec>& layers);

// The layers' effect on I/O at a given time after they were set.
enum class IoState : uint8_t { kNormal, kDegraded, kStalled };
[[nodiscard]] IoState io_state(const std::vector<LayerSpec>& layers, Duration elapsed);

// "2ms", "500us", "1.5s"; or "500us/4ms": median and 99th percentile. "0" is none.
[[nodiscard]] Result<LatencySettings> parse_latency(std::string_view text);
[[nodiscard]] std::string format_latency(const LatencySettings& settings);

// A volume's limits and layers. A request passes the layers (outermost first), the throttle and the
// delay, then reaches the disk.
struct StackSettings {
  RateSettings rate = {};
  LatencySettings latency = {};
  std::vector<LayerSpec> layers = {};
  bool operator==(const StackSettings&) const = default;
};

}  // namespace strata::layers
