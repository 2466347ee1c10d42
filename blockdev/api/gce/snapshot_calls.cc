// Compute Engine calls that create, get, list, delete and label snapshots.
#include "blockdev/api/gce/gce_errors.h"
#include "blockdev/api/gce/gce_lists.h"
#include "blockdev/api/gce/gce_methods.h"
#include "blockdev/api/gce/gce_names.h"
#include "blockdev/api/gce/name_lookup.h"

namespace strata::cloud {
namespace {

using nlohmann::json;

// The requested name, or a generated one, as on Google.
Result<std::string> snapshot_name(const GceCall& call) {
  TRY_ASSIGN(std::string name, call.text("name"));
  if (name.empty()) return "snapshot-" + call.disks().random_id().substr(0, 16);
  if (is_google_name(name)) return name;
  return gce_bad_name(name);
}

GceResult snapshot_disk(const GceCall& call, const GoogleDisk& disk) {
  SnapshotSpec spec;
  TRY_ASSIGN(spec.name, snapshot_name(call));
  TRY_ASSIGN(spec.description, call.text("description"));
  TRY_ASSIGN(spec.tags, call.may_create("snapshot"));
  TRY_ASSIGN(spec.kind, call.text("snapshotType"));
  if (!spec.kind.empty() && spec.kind != "STANDARD") {
    return gce_invalid("resource.snapshotType", spec.kind,
                       "Snapshots are of the type STANDARD here.");
  }
  spec.scope = global_scope(call.project);
  spec.timeout = kGceSnapshotWait;
  spec.source_name = call.path(disk.zone, "disks", disk.name);
  spec.token = std::string(call.query.get("requestId"));
  spec.request = call.digest();
  spec.precondition = [&]() -> Status {
    const auto there = find_snapshot(call, call.project, spec.name);
    if (there.ok()) return gce_exists(call.path("", "snapshots", spec.name));
    return there.error().reason == gce::kNotFound ? Status() : Status(there.error());
  };
  TRY_ASSIGN(const CloudSnapshot made,
             call.deps.snapshots.create(call.account(), disk.volume.info, spec));
  // The operation's target is the disk for a zonal method, and otherwise the new snapshot.
  const bool of_disk = call.method.path.starts_with("zones/");
  return call.changed(of_disk ? spec.source_name : call.path("", "snapshots", spec.name),
                      google_number(of_disk ? disk.volume.id : made.id), made.id);
}

json changed_snapshot(const GceCall& call, const GoogleSnapshot& one) {
  return call.changed(call.path("", "snapshots", one.name), google_number(one.snapshot.id));
}

}  // namespace

GceResult create_disk_snapshot(const GceCall& call) {
  TRY_ASSIGN(const GoogleDisk disk, disk_to_change(call));
  // Terraform repeats the disk and its zone in the body, the zone as a global resource.
  for (const auto& [member, name] : {std::pair("sourceDisk", disk.name), {"zone", disk.zone}}) {
    TRY_ASSIGN(const std::string given, call.text(member));
    if (given.empty() || given.substr(given.rfind('/') + 1) == name) continue;
    return gce_invalid("resource." + std::string(member), given, "The path names another one.");
  }
  return snapshot_disk(call, disk);
}

GceResult insert_snapshot(const GceCall& call) {
  TRY_ASSIGN(const std::string source, call.need("sourceDisk"));
  TRY_ASSIGN(const GoogleReference named, parse_source("resource.sourceDisk", source, "disks"));
  if (named.zone.empty() || (!named.project.empty() && named.project != call.project)) {
    return gce_invalid("resource.sourceDisk", source,
                       "A disk of a zone of this project is needed.");
  }
  TRY_ASSIGN(const GoogleDisk disk, permitted_disk(call, named.zone, named.name));
  return snapshot_disk(call, disk);
}

GceResult get_snapshot(const GceCall& call) {
  TRY_ASSIGN(const GoogleSnapshot found, find_snapshot(call, call.project, call.names[0]));
  return snapshot_json(call, found);
}

GceResult list_snapshots(const GceCall& call) {
  TRY_ASSIGN(const auto all, snapshots_in(call));
  std::vector<json> out;
  out.reserve(all.size());
  for (const GoogleSnapshot& one : all) out.push_back(snapshot_json(call, one));
  return gce_list(call, "snapshot", std::move(out));
}

GceResult delete_snapshot_by_name(const GceCall& call) {
  TRY_ASSIGN(const GoogleSnapshot found, snapshot_to_change(call));
  TRY(call.deps.images.remove_snapshot(call.account(), found.snapshot.id));
  return changed_snapshot(call, found);
}

GceResult set_snapshot_labels(const GceCall& call) {
  TRY_ASSIGN(const GoogleSnapshot found, snapshot_to_change(call));
  TRY_ASSIGN(const MetadataChange change, label_change(call));
  TRY(call.deps.snapshots.edit(call.account(), found.snapshot.id, change));
  return changed_snapshot(call, found);
}

}  // namespace strata::cloud
