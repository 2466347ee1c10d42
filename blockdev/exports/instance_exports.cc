#include "blockdev/exports/instance_exports.h"

#include <fmt/format.h>

#include <algorithm>

#include "blockdev/volume/export_name.h"

namespace strata::exports {
namespace {

constexpr std::string_view kVolumeIdPrefix = "vol-";
// An id that is shorter could be several volumes'.
constexpr size_t kVolumeIdDigits = 17;

}  // namespace

InstanceExports::Asked InstanceExports::understood(std::string_view name) const {
  Asked out{std::string(name), ""};
  const auto parsed = volume::parse_export_name(name);
  if (!parsed) return out;
  const std::vector<volume::VolumeKey> all = volumes_.keys();
  // The empty name is the only volume.
  auto found = parsed->volume.empty() && all.size() == 1
                   ? all.begin()
                   : std::ranges::find(all, parsed->volume, &volume::VolumeKey::name);
  std::string_view digits = parsed->volume;
  if (found == all.end() && digits.starts_with(kVolumeIdPrefix) &&
      digits.size() == kVolumeIdPrefix.size() + kVolumeIdDigits) {
    digits.remove_prefix(kVolumeIdPrefix.size());
    found = std::ranges::find_if(
        all, [&](const volume::VolumeKey& one) { return one.id.starts_with(digits); });
  }
  if (found == all.end()) return out;
  out.name = found->name + std::string(name.substr(parsed->volume.size()));
  out.volume_id = found->id;
  return out;
}

Result<std::unique_ptr<device::ExportLease>> InstanceExports::lease(std::string_view name) {
  return lease_for(name, device::kThisMachine);
}

Result<std::unique_ptr<device::ExportLease>> InstanceExports::lease_for(std::string_view name,
                                                                        std::string_view client) {
  const Asked asked = understood(name);
  if (!asked.volume_id.empty() && !instances_.lets_in(asked.volume_id, client)) {
    return Error(
        Code::kConflict, volume::kInUseReason,
        fmt::format("the volume {} is attached to another machine than {}", asked.name, client));
  }
  return others_.lease_for(asked.name, client);
}

bool InstanceExports::may_wait(std::string_view name) const {
  return others_.may_wait(understood(name).name);
}

}  // namespace strata::exports
