// Compute Engine disk types and their limits on size, IOPS and throughput.
//
// Besides Google's, every profile of `strata volume` is a type, too. Source: Compute Engine
// documentation, "About Persistent Disk performance" and "About Hyperdisk Balanced". Thread rule:
// pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "blockdev/api/resources/volume_types.h"
#include "blockdev/volume/catalog.h"

namespace strata::cloud {

struct GoogleDiskType {
  std::string_view name;
  std::string_view description;
  uint64_t gib_min = 1;
  uint64_t gib_max = 65'536;
  uint64_t gib_default = 100;
};

[[nodiscard]] std::span<const GoogleDiskType> google_disk_types() noexcept;
// Null if there is none.
[[nodiscard]] const GoogleDiskType* find_disk_type(std::string_view name) noexcept;
inline constexpr std::string_view kDefaultDiskType = "pd-standard";

// The limits that a disk of that type gets.
[[nodiscard]] Result<volume::Provision> google_provision(const VolumeTypeSpec& spec);
// A disk's provisioned performance; 0: its type derives it from the size.
struct GoogleSpeeds {
  uint64_t iops = 0;
  uint64_t throughput = 0;  // MiB a second
};
[[nodiscard]] GoogleSpeeds google_speeds(const volume::VolumeInfo& info) noexcept;

}  // namespace strata::cloud
