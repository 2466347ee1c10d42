// InstanceExports: resolves export names and volume ids, and checks the client's access.
#include "blockdev/export/registry/instance_exports.h"

#include <fmt/format.h>

#include <algorithm>

#include "blockdev/volume/export_name.h"

namespace strata::exports {
namespace {

constexpr std::string_view kVolumeIdPrefix = "vol-";
// A shorter id could match several volumes.
constexpr size_t kVolumeIdDigits = 17;

}  // namespace

InstanceExports::Resolved InstanceExports::resolve(std::string_view name) const {
  Resolved out{std::string(name), ""};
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
  out.is_local = !found->in_cluster;
  return out;
}

bool InstanceExports::may_be_stale(const Resolved& asked) const {
  return instances_.is_shared() && !asked.is_local;
}

Result<std::unique_ptr<device::ExportLease>> InstanceExports::lease(std::string_view name) {
  return lease_for(name, device::kThisMachine);
}

Status InstanceExports::check_admitted(const Resolved& asked, std::string_view client) {
  if (asked.volume_id.empty()) return {};
  if (may_be_stale(asked)) TRY(instances_.refresh());
  if (instances_.admits(asked.volume_id, client)) return {};
  const bool reserved = instances_.reservation(asked.volume_id).has_value();
  if (instances_.handovers().refuses(asked.volume_id, client, reserved)) {
    return Error(Code::kConflict, volume::kInUseReason,
                 fmt::format("the volume {} was detached by force; attach it again", asked.name));
  }
  return Error(
      Code::kConflict, volume::kInUseReason,
      fmt::format("the volume {} is attached to another machine than {}", asked.name, client));
}

Result<std::unique_ptr<device::ExportLease>> InstanceExports::lease_for(std::string_view name,
                                                                        std::string_view client) {
  Resolved asked = resolve(name);
  if (may_be_stale(asked)) {
    TRY(volumes_.catch_up());
    asked = resolve(name);
  }
  TRY(check_admitted(asked, client));
  TRY_ASSIGN(auto lease, others_.lease_for(asked.name, client));
  // Check again: a concurrent attach may have looked for clients before this lease existed.
  TRY(check_admitted(asked, client));
  return lease;
}

bool InstanceExports::may_wait(std::string_view name) const {
  const Resolved asked = resolve(name);
  return may_be_stale(asked) || others_.may_wait(asked.name);
}

}  // namespace strata::exports
