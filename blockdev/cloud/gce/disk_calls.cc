// Compute Engine calls that insert, get, list and delete disks.
#include <algorithm>

#include "blockdev/cloud/gce/disk_types.h"
#include "blockdev/cloud/gce/gce_errors.h"
#include "blockdev/cloud/gce/gce_lists.h"
#include "blockdev/cloud/gce/gce_methods.h"
#include "blockdev/cloud/gce/gce_names.h"
#include "blockdev/cloud/gce/google_images.h"
#include "blockdev/cloud/gce/google_instances.h"
#include "blockdev/cloud/gce/named_things.h"

namespace strata::cloud {
namespace {

using nlohmann::json;

// The size, the type and its speeds.
Result<VolumeTypeWish> disk_wish(const GceCall& call) {
  VolumeTypeWish wish{.type = std::string(kUsualDiskType)};
  TRY_ASSIGN(const std::string type, call.text("type"));
  if (!type.empty()) {
    TRY_ASSIGN(GoogleReference named, parse_reference("resource.type", type));
    wish.type = std::move(named.name);
  }
  TRY_ASSIGN(const auto gib, call.number("sizeGb"));
  if (gib && *gib == 0) return gce_invalid("resource.sizeGb", "0", "A disk has a size.");
  wish.gib = gib.value_or(0);
  TRY_ASSIGN(wish.iops, call.number("provisionedIops"));
  TRY_ASSIGN(wish.throughput, call.number("provisionedThroughput"));
  return wish;
}

// The disk is at least as large as its source.
Status add_image(const GceCall& call, const std::string& source, CloudVolumeWish& wish) {
  TRY_ASSIGN(const GoogleReference named, parse_reference("resource.sourceImage", source));
  const std::string& project = named.project.empty() ? call.project : named.project;
  TRY_ASSIGN(const CloudImage from, find_google_image(call, project, named.name));
  const ImageDevice& disk = from.facts().devices.front();
  TRY(call.may("snapshot", disk.snapshot));
  wish.snapshot = disk.snapshot;
  wish.source_name = global_place(project) + "/images/" + from.facts().name;
  const GoogleDiskType* const type = find_disk_type(wish.type.type);
  if (wish.type.gib == 0) wish.type.gib = std::max(disk.gib, type == nullptr ? 0 : type->gib_min);
  return {};
}

// A clone is in the zone of its source, and has that one's type and size unless the call names
// them.
Result<GoogleDisk> add_source_disk(const GceCall& call, const std::string& source,
                                   CloudVolumeWish& wish) {
  TRY_ASSIGN(const GoogleReference named, parse_reference("resource.sourceDisk", source));
  if (!named.zone.empty() && named.zone != call.names[0]) {
    return gce_invalid("resource.sourceDisk", source,
                       "A clone must be in the zone of its source disk.");
  }
  GceCall there = call;
  if (!named.project.empty()) there.project = named.project;
  TRY_ASSIGN(GoogleDisk from, find_disk(there, call.names[0], named.name));
  TRY(call.may("volume", from.volume.id, &from.volume.note.tags));
  TRY_ASSIGN(const std::string type, call.text("type"));
  if (type.empty()) wish.type.type = from.volume.info.provision.profile;
  if (wish.type.type == from.volume.info.provision.profile) {
    const GoogleSpeeds speeds = google_speeds(from.volume.info);
    if (!wish.type.iops && speeds.iops != 0) wish.type.iops = speeds.iops;
    if (!wish.type.throughput && speeds.throughput != 0) wish.type.throughput = speeds.throughput;
  }
  wish.source_name = there.path(from.zone, "disks", from.name);
  return from;
}

Result<CloudVolume> clone_disk(const GceCall& call, const std::string& source,
                               CloudVolumeWish& wish) {
  for (const char* const member : {"sourceImage", "sourceSnapshot"}) {
    TRY_ASSIGN(const std::string other, call.text(member));
    if (!other.empty()) return gce_invalid("resource.sourceDisk", source, "A disk has one source.");
  }
  TRY_ASSIGN(const GoogleDisk from, add_source_disk(call, source, wish));
  return call.ground.volumes.copy(call.account(), from.volume.id, wish, std::chrono::seconds(0));
}

// Resolves the disk's source, and the size that follows from it.
Status add_source(const GceCall& call, CloudVolumeWish& wish) {
  TRY_ASSIGN(const std::string source, call.text("sourceSnapshot"));
  TRY_ASSIGN(const std::string image, call.text("sourceImage"));
  const GoogleDiskType* const type = find_disk_type(wish.type.type);
  if (!image.empty() && !source.empty()) {
    return gce_invalid("resource.sourceImage", image, "A disk has one source.");
  }
  if (!image.empty()) return add_image(call, image, wish);
  if (source.empty()) {
    if (wish.type.gib == 0 && type != nullptr) wish.type.gib = type->gib_usual;
    return {};
  }
  TRY_ASSIGN(const GoogleReference named, parse_reference("resource.sourceSnapshot", source));
  const std::string& project = named.project.empty() ? call.project : named.project;
  TRY_ASSIGN(const GoogleSnapshot from, find_snapshot(call, project, named.name));
  TRY(call.may("snapshot", from.snapshot.id, &from.snapshot.note.tags));
  wish.snapshot = from.snapshot.id;
  wish.source_name = global_place(project) + "/snapshots/" + from.name;
  if (wish.type.gib == 0) {
    wish.type.gib = gib_of(from.snapshot.size_bytes);
    if (type != nullptr) wish.type.gib = std::max(wish.type.gib, type->gib_min);
  }
  return {};
}

}  // namespace

GceAnswer insert_disk(const GceCall& call) {
  const std::string& zone = call.names[0];
  CloudVolumeWish wish;
  TRY_ASSIGN(wish.name, call.need("name"));
  if (!is_google_name(wish.name)) {
    return gce_invalid("resource.name", wish.name,
                       "Must be 1 to 63 lower-case letters, digits and hyphens, begin with a "
                       "letter, and not end with a hyphen.");
  }
  TRY_ASSIGN(wish.type, disk_wish(call));
  TRY_ASSIGN(wish.tags, call.labels());
  TRY(check_labels(wish.tags, {}));
  TRY(call.may("volume", "", nullptr, &wish.tags));
  TRY_ASSIGN(wish.description, call.text("description"));
  wish.rules = google_provision;
  wish.place = disk_place(call.project, zone);
  wish.token = std::string(call.query.get("requestId"));
  wish.request = call.digest();
  wish.may_be_made = [&]() -> Status {
    const auto there = find_disk(call, zone, wish.name);
    if (there.ok()) return gce_exists(call.path(zone, "disks", wish.name));
    return there.error().reason == gce::kNotFound ? Status() : Status(there.error());
  };
  TRY_ASSIGN(const std::string original, call.text("sourceDisk"));
  if (!original.empty()) {
    TRY_ASSIGN(const CloudVolume clone, clone_disk(call, original, wish));
    return call.changed(call.path(zone, "disks", wish.name), google_number(clone.id), clone.id);
  }
  TRY(add_source(call, wish));
  TRY_ASSIGN(const CloudVolume made, call.ground.volumes.create(call.account(), wish));
  return call.changed(call.path(zone, "disks", wish.name), google_number(made.id),
                      made.note.copy ? made.id : "");
}

GceAnswer get_disk(const GceCall& call) {
  TRY_ASSIGN(const GoogleDisk found, find_disk(call, call.names[0], call.names[1]));
  return disk_json(call, found);
}

GceAnswer list_disks(const GceCall& call) {
  TRY_ASSIGN(const auto all, disks_in(call, call.project));
  std::vector<json> out;
  for (const GoogleDisk& one : all) {
    if (one.zone == call.names[0]) out.push_back(disk_json(call, one));
  }
  return gce_list(call, "compute#diskList", disk_place(call.project, call.names[0]) + "/disks",
                  std::move(out));
}

GceAnswer list_all_disks(const GceCall& call) {
  TRY_ASSIGN(const auto all, disks_in(call, call.project));
  std::vector<json> out;
  out.reserve(all.size());
  for (const GoogleDisk& one : all) out.push_back(disk_json(call, one));
  return gce_list_of_all(call, "compute#diskAggregatedList", "disks", std::move(out));
}

GceAnswer delete_disk(const GceCall& call) {
  TRY_ASSIGN(const GoogleDisk found, disk_to_change(call));
  const std::string path = call.path(found.zone, "disks", found.name);
  if (found.volume.attachment) {
    const std::string user = instance_called(call, found.volume.attachment->instance);
    return gce_error(gce::kInUse, "The disk resource '" + path + "' is already being used by '" +
                                      call.path(found.zone, "instances", user) + "'");
  }
  TRY(call.ground.volumes.remove(call.account(), found.volume.id));
  return call.changed(path, google_number(found.volume.id));
}

}  // namespace strata::cloud
