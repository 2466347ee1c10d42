// EBS volume types: their limits on size, IOPS and throughput, and the matching volume profiles.
//
// Source: EBS user guide, "Amazon EBS volume types"; EC2 API reference, CreateVolume. Thread rule:
// pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "blockdev/api/resources/cloud_metadata.h"
#include "blockdev/volume/catalog.h"

namespace strata::cloud {

inline constexpr std::string_view kDefaultVolumeType = "gp2";

struct VolumeTypeSpec {
  std::string type = std::string(kDefaultVolumeType);
  uint64_t gib = 0;
  std::optional<uint64_t> iops = {};
  std::optional<uint64_t> throughput = {};  // MiB a second
};

// The limits that a volume of that type gets. Errors have EC2's codes.
[[nodiscard]] Result<volume::Provision> provision_of(const VolumeTypeSpec& spec);
// A cloud's own version of provision_of().
using TypeRules = Result<volume::Provision> (*)(const VolumeTypeSpec& spec);

// Fills in the IOPS and throughput that a change of type omits. A gp2 that becomes a gp3 keeps its
// own if they exceed gp3's; otherwise types with provisioned IOPS get 3,000.
void inherit_performance(const volume::VolumeInfo& before, VolumeTypeSpec& spec);

// A size in GiB, rounded up.
[[nodiscard]] constexpr uint64_t gib_of(uint64_t size_bytes) noexcept {
  return (size_bytes + kGiB - 1) / kGiB;
}

// A volume's type, size and performance as EC2 reports them. A non-EBS profile is reported as gp3.
[[nodiscard]] VolumeModification::Values type_values(const volume::VolumeInfo& info);

}  // namespace strata::cloud
