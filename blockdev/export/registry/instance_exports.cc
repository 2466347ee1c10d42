// InstanceExports: resolves export names and volume ids, and checks the client's access.
#include "blockdev/export/registry/instance_exports.h"

#include <fmt/format.h>

#include "blockdev/volume/export_name.h"

namespace strata::exports {
namespace {

constexpr std::string_view kVolumeIdPrefix = "vol-";
// A shorter id could match several volumes.
constexpr size_t kVolumeIdDigits = 17;

// A host's attachment asks for a read-only export by itself.
bool is_reserved_read_only(const Instances& instances, const std::string& volume_id) {
  if (volume_id.empty()) return false;
  const auto kept = instances.reservation(volume_id);
  return kept && kept->read_only && instances.find(kept->instance).has_value();
}

// name: a valid one.
std::string read_only_export(std::string_view name) {
  const volume::ExportName parsed = *volume::parse_export_name(name);
  if (parsed.token.empty()) return fmt::format("{}:ro", parsed.volume);
  return volume::attachment_export(parsed.volume, parsed.token, true);
}

}  // namespace

InstanceExports::Resolved InstanceExports::resolve(std::string_view name) const {
  Resolved out{std::string(name), ""};
  const auto parsed = volume::parse_export_name(name);
  if (!parsed) return out;
  auto found = volumes_.key({.name = std::string(parsed->volume)});
  // The empty name is the only volume.
  if (parsed->volume.empty()) {
    if (const auto all = volumes_.keys(); all.size() == 1) found = all.front();
  }
  std::string_view digits = parsed->volume;
  if (!found && digits.starts_with(kVolumeIdPrefix) &&
      digits.size() == kVolumeIdPrefix.size() + kVolumeIdDigits) {
    digits.remove_prefix(kVolumeIdPrefix.size());
    found = volumes_.key({.id = std::string(digits)});
  }
  if (!found) return out;
  out.name = found->name + std::string(name.substr(parsed->volume.size()));
  out.volume_id = found->id;
  out.is_local = !found->in_cluster;
  return out;
}

bool InstanceExports::may_be_stale(const Resolved& resolved) const {
  return instances_.is_shared() && !resolved.is_local;
}

Status InstanceExports::check_admitted(const Resolved& resolved, std::string_view client) {
  if (resolved.volume_id.empty()) return {};
  if (may_be_stale(resolved)) TRY(instances_.refresh());
  if (instances_.admits(resolved.volume_id, client)) return {};
  const bool reserved = instances_.reservation(resolved.volume_id).has_value();
  if (instances_.handovers().refuses(resolved.volume_id, client, reserved)) {
    return Error(
        Code::kConflict, volume::kInUseReason,
        fmt::format("the volume {} was detached by force; attach it again", resolved.name));
  }
  return Error(
      Code::kConflict, volume::kInUseReason,
      fmt::format("the volume {} is attached to another machine than {}", resolved.name, client));
}

Result<std::unique_ptr<device::ExportLease>> InstanceExports::lease_for(std::string_view name,
                                                                        std::string_view client) {
  Resolved resolved = resolve(name);
  if (may_be_stale(resolved)) {
    TRY(volumes_.catch_up());
    resolved = resolve(name);
  }
  TRY(check_admitted(resolved, client));
  const bool read_only = is_reserved_read_only(instances_, resolved.volume_id);
  TRY_ASSIGN(auto lease, others_.lease_for(
                             read_only ? read_only_export(resolved.name) : resolved.name, client));
  // Check again: a concurrent attach may have looked for clients before this lease existed.
  TRY(check_admitted(resolved, client));
  if (read_only || !is_reserved_read_only(instances_, resolved.volume_id)) return lease;
  return others_.lease_for(read_only_export(resolved.name), client);
}

bool InstanceExports::may_wait(std::string_view name) const {
  const Resolved resolved = resolve(name);
  return may_be_stale(resolved) || others_.may_wait(resolved.name);
}

}  // namespace strata::exports
