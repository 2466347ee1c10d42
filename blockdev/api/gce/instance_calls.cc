// Compute Engine calls that get and list instances, and attach and detach disks.
#include <algorithm>
#include <set>

#include "blockdev/api/gce/gce_errors.h"
#include "blockdev/api/gce/gce_lists.h"
#include "blockdev/api/gce/gce_methods.h"
#include "blockdev/api/gce/gce_names.h"
#include "blockdev/api/gce/google_instances.h"
#include "blockdev/api/gce/name_lookup.h"
#include "common/base/strings.h"

namespace strata::cloud {
namespace {

using nlohmann::json;

constexpr size_t kGceDeviceNameMax = 63;

json instance_json(const GceCall& call, const CloudInstance& instance, const std::string& zone,
                   const std::vector<GoogleDisk>& disks) {
  const std::string scope = zone_scope(call.project, zone);
  const std::string name = google_instance_name(instance);
  json out = {{"kind", "compute#instance"},
              {"id", std::to_string(google_number(instance.id))},
              {"creationTimestamp", gce_time(instance.registered_ms)},
              {"name", name},
              {"status", "RUNNING"},
              {"zone", call.link(scope)},
              {"machineType", call.link(scope + "/machineTypes/strata-host")},
              {"selfLink", call.link(call.path(zone, "instances", name))},
              {"disks", json::array()}};
  for (const GoogleDisk& one : disks) {
    const auto& attachment = one.volume.attachment;
    if (one.zone != zone || !attachment || attachment->instance != instance.id) continue;
    out["disks"].push_back({{"kind", "compute#attachedDisk"},
                            {"type", "PERSISTENT"},
                            {"mode", attachment->read_only ? "READ_ONLY" : "READ_WRITE"},
                            {"source", call.link(call.path(zone, "disks", one.name))},
                            {"deviceName", attachment->device},
                            {"index", out["disks"].size()},
                            {"boot", false},
                            {"autoDelete", false},
                            {"diskSizeGb", std::to_string(gib_of(one.volume.info.size_bytes))}});
  }
  return out;
}

json changed_instance(const GceCall& call, const CloudInstance& instance) {
  return call.changed(call.path(call.names[0], "instances", google_instance_name(instance)),
                      google_number(instance.id));
}

bool fits_device_name(const std::string& name) {
  return !name.empty() && name.size() <= kGceDeviceNameMax && name.front() != '.' &&
         is_alphanumeric_or(name, "-_.");
}

// Google's default device names: "persistent-disk-1" and so on.
std::string next_device_name(const std::vector<GoogleDisk>& disks) {
  for (size_t i = 1;; ++i) {
    std::string name = "persistent-disk-" + std::to_string(i);
    const auto taken = [&](const GoogleDisk& one) { return one.volume.device() == name; };
    if (std::ranges::none_of(disks, taken)) return name;
  }
}

}  // namespace

GceResult get_instance(const GceCall& call) {
  TRY_ASSIGN(const CloudInstance found, find_google_instance(call, call.names[0], call.names[1]));
  TRY_ASSIGN(const auto disks, attached_disks(call, found.id));
  return instance_json(call, found, call.names[0], disks);
}

GceResult list_instances(const GceCall& call) {
  const bool everywhere = call.method.is_aggregated();
  TRY_ASSIGN(const auto disks, everywhere ? disks_in(call) : attached_disks(call));
  TRY_ASSIGN(const auto instances, google_instances(call));
  const auto zones = everywhere ? known_zones(call, disks) : std::set{call.path_zone()};
  std::vector<json> out;
  for (const std::string& zone : zones) {
    for (const CloudInstance& one : instances) out.push_back(instance_json(call, one, zone, disks));
  }
  return gce_list(call, "instance", std::move(out));
}

GceResult attach_disk(const GceCall& call) {
  const std::string& zone = call.names[0];
  TRY_ASSIGN(const CloudInstance instance, find_google_instance(call, zone, call.names[1]));
  TRY_ASSIGN(const std::string source, call.need("source"));
  TRY_ASSIGN(const GoogleReference named, parse_source("resource.source", source, "disks"));
  if ((!named.project.empty() && named.project != call.project) ||
      (!named.zone.empty() && named.zone != zone)) {
    return gce_invalid("resource.source", source,
                       "The disk must be in the project and zone of the instance.");
  }
  TRY_ASSIGN(const GoogleDisk disk, permitted_disk(call, zone, named.name));
  TRY(call.may("instance", instance.id, &instance.tags));
  TRY_ASSIGN(const std::string mode, call.text("mode"));
  if (!mode.empty() && mode != "READ_WRITE" && mode != "READ_ONLY") {
    return gce_invalid("resource.mode", mode, "READ_WRITE or READ_ONLY is expected.");
  }
  TRY_ASSIGN(const std::string type, call.text("type"));
  if (!type.empty() && type != "PERSISTENT") call.note_ignored("type");
  AttachOptions spec{
      .device = {}, .link = {}, .instance = instance.id, .read_only = mode == "READ_ONLY"};
  TRY_ASSIGN(spec.device, call.text("deviceName"));
  if (spec.device.empty()) {
    TRY_ASSIGN(const auto all, attached_disks(call));
    spec.device = next_device_name(all);
  }
  if (!fits_device_name(spec.device)) {
    return gce_invalid("resource.deviceName", spec.device,
                       "Must be 1 to 63 letters, digits, hyphens, underscores and dots.");
  }
  spec.link = "google-" + spec.device;
  TRY(call.deps.volumes.attach(call.account(), disk.volume.id, spec));
  return changed_instance(call, instance);
}

GceResult detach_disk(const GceCall& call) {
  const std::string& zone = call.names[0];
  TRY_ASSIGN(const CloudInstance instance, find_google_instance(call, zone, call.names[1]));
  const std::string device(call.query.get("deviceName"));
  if (device.empty()) {
    return gce_error(gce::kRequired, "Required parameter 'deviceName' not specified");
  }
  TRY_ASSIGN(const auto disks, attached_disks(call, instance.id));
  const auto found = std::ranges::find_if(disks, [&](const GoogleDisk& one) {
    const auto& attachment = one.volume.attachment;
    return one.zone == zone && attachment && attachment->instance == instance.id &&
           attachment->device == device;
  });
  if (found == disks.end()) {
    return gce_invalid("deviceName", device, "No attached disk found with device name.");
  }
  TRY(call.may("volume", found->volume.id, &found->volume.metadata.tags));
  TRY(call.may("instance", instance.id, &instance.tags));
  // Google's call has no option for force, and never waits for the machine.
  TRY(call.deps.volumes.detach(call.account(), found->volume.id, true, instance.id));
  return changed_instance(call, instance);
}

}  // namespace strata::cloud
