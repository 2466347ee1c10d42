// The table of Google's disk types, and validation of requests against it.
#include "blockdev/api/gce/disk_types.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "blockdev/api/gce/gce_errors.h"

namespace strata::cloud {
namespace {

constexpr std::string_view kProvisionedType = "hyperdisk-balanced";

constexpr auto kDiskTypes = std::to_array<GoogleDiskType>({
    {.name = "pd-standard",
     .description = "Standard Persistent Disk",
     .gib_min = 10,
     .gib_default = 500},
    {.name = "pd-balanced", .description = "Balanced Persistent Disk", .gib_min = 10},
    {.name = "pd-ssd", .description = "SSD Persistent Disk", .gib_min = 10},
    {.name = kProvisionedType, .description = "Hyperdisk Balanced", .gib_min = 4},
    // The profiles of `strata volume`; their limits are checked when the volume is created.
    {.name = volume::kLocalProfile, .description = "As fast as the server's disk"},
    {.name = "gp2", .description = "As Amazon EBS has it"},
    {.name = "gp3", .description = "As Amazon EBS has it"},
    {.name = "io1", .description = "As Amazon EBS has it"},
    {.name = "io2", .description = "As Amazon EBS has it"},
    {.name = "st1", .description = "As Amazon EBS has it", .gib_min = 125, .gib_default = 500},
    {.name = "sc1", .description = "As Amazon EBS has it", .gib_min = 125, .gib_default = 500},
    {.name = "standard", .description = "As Amazon EBS has it"},
});

Status check_between(const char* field, uint64_t value, uint64_t from, uint64_t to) {
  if (value >= from && value <= to) return {};
  return gce_invalid(field, std::to_string(value),
                     fmt::format("A disk of this size can have from {} to {}.", from, to));
}

// The size bounds the IOPS, and the IOPS bound the throughput.
Result<volume::Provision> provision_hyperdisk(const VolumeTypeSpec& spec) {
  volume::Provision out{.profile = spec.type};
  const layers::RateSettings usual = volume::stack_settings(out, spec.gib * kGiB).rate;
  const uint64_t by_size = 500 * spec.gib;
  out.iops = spec.iops.value_or(usual.iops.per_second);
  TRY(check_between("resource.provisionedIops", out.iops, std::min<uint64_t>(3000, by_size),
                    std::min<uint64_t>(160'000, by_size)));
  const uint64_t least = std::max<uint64_t>(140, (out.iops + 255) / 256);
  const uint64_t most = std::min<uint64_t>(2400, out.iops / 4);
  const uint64_t throughput =
      spec.throughput.value_or(std::clamp(usual.bytes.per_second / kMiB, least, most));
  TRY(check_between("resource.provisionedThroughput", throughput, least, most));
  out.bytes_per_second = throughput * kMiB;
  return out;
}

}  // namespace

std::span<const GoogleDiskType> google_disk_types() noexcept {
  return kDiskTypes;
}

const GoogleDiskType* find_disk_type(std::string_view name) noexcept {
  const auto* const found = std::ranges::find(kDiskTypes, name, &GoogleDiskType::name);
  return found == kDiskTypes.end() ? nullptr : found;
}

Result<volume::Provision> google_provision(const VolumeTypeSpec& spec) {
  const GoogleDiskType* const type = find_disk_type(spec.type);
  if (type == nullptr) return gce_invalid("resource.type", spec.type, "There is no such type.");
  if (spec.gib < type->gib_min || spec.gib > type->gib_max) {
    return gce_invalid("resource.sizeGb", std::to_string(spec.gib),
                       fmt::format("A disk of the type {} has from {} to {} GB.", type->name,
                                   type->gib_min, type->gib_max));
  }
  if (type->name == kProvisionedType) return provision_hyperdisk(spec);
  volume::Provision out{.profile = spec.type,
                        .iops = spec.iops.value_or(0),
                        .bytes_per_second = spec.throughput.value_or(0) * kMiB};
  if (out.profile != volume::kLocalProfile && !out.profile.starts_with("pd-")) {
    return provision_of(spec);
  }
  const Status good = volume::check_provision(out);
  return good.ok() ? Result<volume::Provision>(out)
                   : gce_error(gce::kInvalid, "Invalid type: " + good.error().message);
}

GoogleSpeeds google_speeds(const volume::VolumeInfo& info) noexcept {
  return {info.provision.iops, info.provision.bytes_per_second / kMiB};
}

}  // namespace strata::cloud
