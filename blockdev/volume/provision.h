// Provision: a volume's performance limits (a named profile, explicit numbers, or both), the
// layers that its owner configured, and its sector size.
//
// The profiles follow the volume types of Amazon EBS and the disk types of Google
// (docs/reference/volumes.md has the table). An explicit number overrides the profile's, within the
// profile's bounds.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/device/layers/layer_spec.h"
#include "common/base/codec/json_fields.h"
#include "common/base/result.h"

namespace strata::volume {

inline constexpr std::string_view kLocalProfile = "local";  // no limits but those that are given

// The sizes of a logical sector.
inline constexpr uint32_t kDefaultSectorBytes = 512;
inline constexpr uint32_t kLargeSectorBytes = 4096;

struct Provision {
  std::string profile = std::string(kLocalProfile);
  uint64_t iops = 0;              // 0: the profile's
  uint64_t bytes_per_second = 0;  // 0: the profile's
  // Absent: the profile's; a median of 0: none.
  std::optional<layers::LatencySettings> latency = {};
  std::vector<layers::LayerSpec> layers = {};   // outermost first
  uint32_t sector_bytes = kDefaultSectorBytes;  // fixed when the volume is created
  bool operator==(const Provision&) const = default;
};

// A change to a Provision; absent members stay unchanged.
struct ProvisionChange {
  std::optional<std::string> profile = {};  // also resets the numbers that are not given
  std::optional<uint64_t> iops = {};
  std::optional<uint64_t> bytes_per_second = {};
  std::optional<std::string> latency = {};  // "2ms", "500us/4ms", "0", or "profile"
  std::optional<std::vector<std::string>> layers = {};
  bool operator==(const ProvisionChange&) const = default;
  JSON_FIELDS(ProvisionChange, profile, iops, named("throughput", bytes_per_second), latency,
              layers)
};

// kInvalidArgument says what the profile allows.
[[nodiscard]] Result<Provision> apply_change(const Provision& now, const ProvisionChange& change);

// kInvalidArgument for an unknown profile, or numbers beyond its bounds.
[[nodiscard]] Status check_provision(const Provision& provision);

// kInvalidArgument unless a volume can have such sectors, and size_bytes is a multiple of them.
[[nodiscard]] Status check_sectors(uint32_t sector_bytes, uint64_t size_bytes = 0);

// Geometry::block_bytes_min of a volume. With the default sectors it serves any range of bytes.
[[nodiscard]] constexpr uint32_t alignment_for(uint32_t sector_bytes) noexcept {
  return sector_bytes == kDefaultSectorBytes ? 1 : sector_bytes;
}

// The limits and layers that the provision gives a volume of this size.
[[nodiscard]] layers::StackSettings stack_settings(const Provision& provision, uint64_t size_bytes);

// "gp2, gp3, io1 ... local"
[[nodiscard]] std::string profile_names();

}  // namespace strata::volume
