// Maps volumes and snapshots to Google's names, projects and zones, and builds their JSON.
#include "blockdev/api/gce/name_lookup.h"

#include <algorithm>
#include <set>

#include "blockdev/api/gce/disk_types.h"
#include "blockdev/api/gce/gce_errors.h"
#include "blockdev/api/gce/gce_names.h"
#include "blockdev/api/gce/google_instances.h"
#include "blockdev/api/resources/cloud_errors.h"

namespace strata::cloud {
namespace {

using nlohmann::json;

constexpr uint64_t kPhysicalBlock = 4096;

const CloudMetadata& metadata_of(const GoogleDisk& disk) {
  return disk.volume.metadata;
}
const CloudMetadata& metadata_of(const GoogleSnapshot& snapshot) {
  return snapshot.snapshot.metadata;
}

// A resource from another API whose name collides with one given here is listed by its id.
template <typename Named>
void keep_names_apart(std::vector<Named>& all) {
  std::set<std::string, std::less<>> given;
  for (const Named& one : all) {
    if (!metadata_of(one).scope.empty()) given.insert(one.name);
  }
  for (Named& one : all) {
    if (metadata_of(one).scope.empty() && given.contains(one.name)) one.name = metadata_of(one).id;
  }
}

// Those of the volumes that are in the project, with their names there.
std::vector<GoogleDisk> as_disks(const GceCall& call, std::vector<CloudVolume> all) {
  const std::string begin = zone_scope(call.project, "");
  std::vector<GoogleDisk> out;
  for (CloudVolume& one : all) {
    const std::string& scope = one.metadata.scope;
    if (scope.empty()) {
      out.push_back({one.info.name, call.deps.home_zone, std::move(one)});
    } else if (scope.starts_with(begin)) {
      out.push_back({one.metadata.name, scope.substr(begin.size()), std::move(one)});
    }
  }
  keep_names_apart(out);
  return out;
}

std::vector<GoogleSnapshot> as_snapshots(const std::string& project,
                                         std::vector<CloudSnapshot> all) {
  std::vector<GoogleSnapshot> out;
  for (CloudSnapshot& one : all) {
    if (one.metadata.scope.empty()) {
      out.push_back({one.name, std::move(one)});
    } else if (one.metadata.scope == global_scope(project)) {
      out.push_back({one.metadata.name, std::move(one)});
    }
  }
  keep_names_apart(out);
  return out;
}

// Adds the disks that keep_names_apart() must know to name these volumes.
Status add_namesakes(const GceCall& call, std::vector<CloudVolume>& volumes) {
  for (size_t i = 0, count = volumes.size(); i < count; ++i) {
    if (!volumes[i].metadata.scope.empty()) continue;
    TRY_ASSIGN(
        const auto others,
        call.deps.volumes.named(call.account(), global_scope(call.project), volumes[i].info.name));
    for (const CloudVolume& one : others) {
      if (std::ranges::count(volumes, one.id, &CloudVolume::id) == 0) volumes.push_back(one);
    }
  }
  return {};
}

}  // namespace

std::string zone_scope(const std::string& project, const std::string& zone) {
  return "projects/" + project + "/zones/" + zone;
}

std::string global_scope(const std::string& project) {
  return "projects/" + project + "/global";
}

Result<std::vector<GoogleDisk>> disks_in(const GceCall& call) {
  TRY_ASSIGN(auto volumes, call.deps.volumes.list(call.account()));
  return as_disks(call, std::move(volumes));
}

Result<std::vector<GoogleSnapshot>> snapshots_in(const GceCall& call) {
  TRY_ASSIGN(auto snapshots, call.deps.snapshots.list(call.account()));
  return as_snapshots(call.project, std::move(snapshots));
}

Result<std::vector<GoogleDisk>> attached_disks(const GceCall& call, const std::string& instance) {
  TRY_ASSIGN(auto volumes, call.deps.volumes.attached_to(call.account(), instance));
  TRY(add_namesakes(call, volumes));
  return as_disks(call, std::move(volumes));
}

Result<GoogleDisk> find_disk(const GceCall& call, const std::string& zone,
                             const std::string& name) {
  CloudVolumes& volumes = call.deps.volumes;
  TRY_ASSIGN(auto candidates, volumes.named(call.account(), global_scope(call.project), name));
  if (candidates.empty()) TRY(append_found(candidates, volumes.find_local(call.account(), name)));
  TRY(append_found(candidates, volumes.find(call.account(), name)));
  TRY(add_namesakes(call, candidates));
  auto all = as_disks(call, std::move(candidates));
  const auto named = [&](const GoogleDisk& one) { return one.zone == zone && one.name == name; };
  const auto by_id = [&](const GoogleDisk& one) {
    return one.zone == zone && one.volume.id == name;
  };
  auto found = std::ranges::find_if(all, named);
  if (found == all.end()) found = std::ranges::find_if(all, by_id);
  if (found == all.end()) return gce_not_found(call.path(zone, "disks", name));
  return std::move(*found);
}

Result<GoogleSnapshot> find_snapshot(const GceCall& call, const std::string& project,
                                     const std::string& name) {
  CloudSnapshots& snapshots = call.deps.snapshots;
  std::vector<CloudSnapshot> candidates;
  TRY(append_found(candidates, snapshots.describe(call.account(), name)));
  // One that was found by its id has another name, which may be taken here.
  for (const std::string& one : std::set{name, candidates.empty() ? name : candidates[0].name}) {
    TRY_ASSIGN(const auto named,
               snapshots.look_up(call.account(), by_name(global_scope(project), one)));
    candidates.insert(candidates.end(), named.begin(), named.end());
  }
  TRY(append_found(candidates, snapshots.find_local(call.account(), name)));
  auto all = as_snapshots(project, std::move(candidates));
  auto found = std::ranges::find(all, name, &GoogleSnapshot::name);
  if (found == all.end()) {
    found = std::ranges::find(all, name, [](const GoogleSnapshot& one) { return one.snapshot.id; });
  }
  if (found == all.end()) return gce_not_found(global_scope(project) + "/snapshots/" + name);
  return std::move(*found);
}

Result<GoogleDisk> permitted_disk(const GceCall& call, const std::string& zone,
                                  const std::string& name) {
  TRY_ASSIGN(GoogleDisk found, find_disk(call, zone, name));
  TRY(call.may("volume", found.volume.id, &found.volume.metadata.tags));
  return found;
}

Result<CloudSnapshot> source_snapshot(const GceCall& call, const std::string& reference,
                                      std::string& path) {
  TRY_ASSIGN(const GoogleReference named,
             parse_source("resource.sourceSnapshot", reference, "snapshots"));
  const std::string& project = named.project.empty() ? call.project : named.project;
  TRY_ASSIGN(const GoogleSnapshot from, find_snapshot(call, project, named.name));
  TRY(call.may("snapshot", from.snapshot.id, &from.snapshot.metadata.tags));
  path = global_scope(project) + "/snapshots/" + from.name;
  return from.snapshot;
}

Result<CloudImage> source_image(const GceCall& call, const std::string& reference,
                                std::string& path) {
  TRY_ASSIGN(const GoogleReference named,
             parse_source("resource.sourceImage", reference, "images"));
  const std::string& project = named.project.empty() ? call.project : named.project;
  TRY_ASSIGN(CloudImage from, find_google_image(call, project, named.name));
  TRY_ASSIGN(const CloudSnapshot data,
             call.deps.snapshots.find(call.account(), from.info().devices.front().snapshot));
  TRY(call.may("snapshot", data.id, &data.metadata.tags));
  path = global_scope(project) + "/images/" + from.info().name;
  return from;
}

Result<GoogleDisk> disk_to_change(const GceCall& call) {
  return permitted_disk(call, call.names[0], call.names[1]);
}

Result<GoogleSnapshot> snapshot_to_change(const GceCall& call) {
  TRY_ASSIGN(GoogleSnapshot found, find_snapshot(call, call.project, call.names[0]));
  TRY(call.may("snapshot", found.snapshot.id, &found.snapshot.metadata.tags));
  return found;
}

std::set<std::string> known_zones(const GceCall& call, const std::vector<GoogleDisk>& disks) {
  std::set<std::string> out = {call.deps.home_zone};
  for (const GoogleDisk& one : disks) out.insert(one.zone);
  return out;
}

Result<MetadataChange> label_change(const GceCall& call) {
  TRY_ASSIGN(CloudTags labels, call.labels());
  TRY_ASSIGN(std::string fingerprint, call.text("labelFingerprint"));
  return MetadataChange([labels = std::move(labels),
                         fingerprint = std::move(fingerprint)](CloudMetadata& metadata) -> Status {
    if (fingerprint != label_fingerprint(metadata.tags)) {
      return gce_error(gce::kConditionNotMet,
                       "Labels fingerprint either invalid or resource labels have changed");
    }
    TRY(check_labels(labels, metadata.tags));
    metadata.tags = labels;
    return {};
  });
}

void add_labels(json& out, const CloudTags& labels) {
  if (!labels.empty()) out["labels"] = labels;
  out["labelFingerprint"] = label_fingerprint(labels);
}

json disk_json(const GceCall& call, const GoogleDisk& disk) {
  const CloudVolume& volume = disk.volume;
  const std::string scope = zone_scope(call.project, disk.zone);
  json out = {{"kind", "compute#disk"},
              {"id", std::to_string(google_number(volume.id))},
              {"creationTimestamp", gce_time(volume.info.created_ms)},
              {"name", disk.name},
              {"sizeGb", std::to_string(gib_of(volume.info.size_bytes))},
              {"zone", call.link(scope)},
              {"status", volume.creating ? "CREATING" : "READY"},
              {"selfLink", call.link(call.path(disk.zone, "disks", disk.name))},
              {"type", call.link(scope + "/diskTypes/" + volume.info.provision.profile)},
              {"physicalBlockSizeBytes", std::to_string(kPhysicalBlock)}};
  if (!volume.info.health.ok()) out["status"] = "FAILED";
  if (!volume.metadata.description.empty()) out["description"] = volume.metadata.description;
  add_labels(out, volume.metadata.tags);
  const std::string& source = volume.metadata.source;
  const std::string& named = volume.metadata.source_name;
  if (const std::string& original = volume.metadata.source_volume; !original.empty()) {
    out["sourceDisk"] = call.link(named.empty() ? call.path(disk.zone, "disks", original) : named);
    out["sourceDiskId"] = std::to_string(google_number(original));
  } else if (named.find("/images/") != std::string::npos) {
    out["sourceImage"] = call.link(named);
  } else if (!source.empty()) {
    out["sourceSnapshot"] = call.link(named.empty() ? call.path("", "snapshots", source) : named);
    out["sourceSnapshotId"] = std::to_string(google_number(source));
  }
  const GoogleSpeeds speeds = google_speeds(volume.info);
  if (speeds.iops != 0) out["provisionedIops"] = std::to_string(speeds.iops);
  if (speeds.throughput != 0) out["provisionedThroughput"] = std::to_string(speeds.throughput);
  if (volume.attachment) {
    const std::string user = instance_name_of(call, volume.attachment->instance);
    out["users"] = json::array({call.link(call.path(disk.zone, "instances", user))});
    out["lastAttachTimestamp"] = gce_time(volume.attachment->since_ms);
  }
  return out;
}

json snapshot_json(const GceCall& call, const GoogleSnapshot& named) {
  const CloudSnapshot& snapshot = named.snapshot;
  json out = {
      {"kind", "compute#snapshot"},
      {"id", std::to_string(google_number(snapshot.id))},
      {"creationTimestamp", gce_time(snapshot.started_ms)},
      {"name", named.name},
      {"diskSizeGb", std::to_string(gib_of(snapshot.size_bytes))},
      {"selfLink", call.link(call.path("", "snapshots", named.name))},
      {"storageLocations", json::array({std::string(region_of_zone(call.deps.home_zone))})}};
  if (snapshot.state == SnapshotState::kCompleted) {
    out["status"] = "READY";
    out["storageBytes"] = std::to_string(snapshot.data_bytes);
    out["storageBytesStatus"] = "UP_TO_DATE";
  } else {
    out["status"] = snapshot.state == SnapshotState::kPending ? "UPLOADING" : "FAILED";
  }
  if (!snapshot.metadata.description.empty()) out["description"] = snapshot.metadata.description;
  // Terraform would report a type that it did not set as drift.
  if (!snapshot.metadata.kind.empty()) out["snapshotType"] = snapshot.metadata.kind;
  add_labels(out, snapshot.metadata.tags);
  const std::string& disk = snapshot.metadata.source_name;
  out["sourceDisk"] =
      call.link(disk.empty() ? call.path(call.deps.home_zone, "disks", snapshot.volume) : disk);
  out["sourceDiskId"] = std::to_string(google_number(snapshot.volume));
  return out;
}

}  // namespace strata::cloud
