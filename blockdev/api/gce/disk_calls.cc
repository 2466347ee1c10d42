// Compute Engine calls that insert, get, list and delete disks.
#include <algorithm>

#include "blockdev/api/gce/disk_types.h"
#include "blockdev/api/gce/gce_errors.h"
#include "blockdev/api/gce/gce_lists.h"
#include "blockdev/api/gce/gce_methods.h"
#include "blockdev/api/gce/gce_names.h"
#include "blockdev/api/gce/google_instances.h"
#include "blockdev/api/gce/name_lookup.h"

namespace strata::cloud {
namespace {

using nlohmann::json;

// Parses the disk's size, type and provisioned performance.
Result<VolumeTypeSpec> disk_spec(const GceCall& call) {
  VolumeTypeSpec spec{.type = std::string(kDefaultDiskType)};
  TRY_ASSIGN(const std::string type, call.text("type"));
  if (!type.empty()) {
    TRY_ASSIGN(GoogleReference named, parse_reference("resource.type", type));
    spec.type = std::move(named.name);
  }
  TRY_ASSIGN(const auto gib, call.number("sizeGb"));
  if (gib && *gib == 0) return gce_invalid("resource.sizeGb", "0", "A disk has a size.");
  spec.gib = gib.value_or(0);
  TRY_ASSIGN(spec.iops, call.number("provisionedIops"));
  TRY_ASSIGN(spec.throughput, call.number("provisionedThroughput"));
  return spec;
}

// The query or the body may name it.
Result<std::string> requested_image(const GceCall& call) {
  TRY_ASSIGN(std::string of_body, call.text("sourceImage"));
  const std::string_view of_query = call.query.get("sourceImage");
  if (of_body.empty()) return std::string(of_query);
  if (of_query.empty() || of_query == of_body) return of_body;
  return gce_invalid("sourceImage", of_query, "A disk has one source.");
}

// The disk is at least as large as its source.
Status add_image(const GceCall& call, const std::string& source, CloudVolumeSpec& spec) {
  TRY_ASSIGN(const CloudImage from, source_image(call, source, spec.source_name));
  const ImageDevice& disk = from.info().devices.front();
  spec.snapshot = disk.snapshot;
  const GoogleDiskType* const type = find_disk_type(spec.type.type);
  if (spec.type.gib == 0) spec.type.gib = std::max(disk.gib, type == nullptr ? 0 : type->gib_min);
  return {};
}

// A clone is in the zone of its source, and has that one's type and size unless the call names
// them.
Result<CloudVolume> clone_disk(const GceCall& call, const std::string& source,
                               CloudVolumeSpec& spec) {
  TRY_ASSIGN(const std::string image, requested_image(call));
  TRY_ASSIGN(const std::string snapshot, call.text("sourceSnapshot"));
  if (!image.empty() || !snapshot.empty()) {
    return gce_invalid("resource.sourceDisk", source, "A disk has one source.");
  }
  TRY_ASSIGN(const GoogleReference named, parse_source("resource.sourceDisk", source, "disks"));
  if (!named.zone.empty() && named.zone != call.names[0]) {
    return gce_invalid("resource.sourceDisk", source,
                       "A clone must be in the zone of its source disk.");
  }
  GceCall there = call;
  if (!named.project.empty()) there.project = named.project;
  TRY_ASSIGN(const GoogleDisk from, permitted_disk(there, call.names[0], named.name));
  TRY_ASSIGN(const std::string type, call.text("type"));
  if (type.empty()) spec.type.type = from.volume.info.provision.profile;
  if (spec.type.type == from.volume.info.provision.profile) {
    const GoogleSpeeds speeds = google_speeds(from.volume.info);
    if (!spec.type.iops && speeds.iops != 0) spec.type.iops = speeds.iops;
    if (!spec.type.throughput && speeds.throughput != 0) spec.type.throughput = speeds.throughput;
  }
  spec.source_name = there.path(from.zone, "disks", from.name);
  return call.deps.volumes.copy(call.account(), from.volume.id, spec, std::chrono::seconds(0));
}

// Resolves the disk's source, and the size that follows from it.
Status add_source(const GceCall& call, CloudVolumeSpec& spec) {
  TRY_ASSIGN(const std::string source, call.text("sourceSnapshot"));
  TRY_ASSIGN(const std::string image, requested_image(call));
  const GoogleDiskType* const type = find_disk_type(spec.type.type);
  if (!image.empty() && !source.empty()) {
    return gce_invalid("resource.sourceImage", image, "A disk has one source.");
  }
  if (!image.empty()) return add_image(call, image, spec);
  if (source.empty()) {
    if (spec.type.gib == 0 && type != nullptr) spec.type.gib = type->gib_default;
    return {};
  }
  TRY_ASSIGN(const CloudSnapshot from, source_snapshot(call, source, spec.source_name));
  spec.snapshot = from.id;
  if (spec.type.gib == 0) {
    spec.type.gib = gib_of(from.size_bytes);
    if (type != nullptr) spec.type.gib = std::max(spec.type.gib, type->gib_min);
  }
  return {};
}

}  // namespace

GceResult insert_disk(const GceCall& call) {
  const std::string& zone = call.names[0];
  CloudVolumeSpec spec;
  TRY_ASSIGN(spec.name, call.need("name"));
  if (!is_google_name(spec.name)) return gce_bad_name(spec.name);
  TRY_ASSIGN(spec.type, disk_spec(call));
  TRY_ASSIGN(spec.tags, call.may_create("volume"));
  TRY_ASSIGN(spec.description, call.text("description"));
  spec.rules = google_provision;
  spec.scope = zone_scope(call.project, zone);
  spec.token = std::string(call.query.get("requestId"));
  spec.request = call.digest();
  spec.precondition = [&]() -> Status {
    const auto there = find_disk(call, zone, spec.name);
    if (there.ok()) return gce_exists(call.path(zone, "disks", spec.name));
    return there.error().reason == gce::kNotFound ? Status() : Status(there.error());
  };
  TRY_ASSIGN(const std::string original, call.text("sourceDisk"));
  if (!original.empty()) {
    TRY_ASSIGN(const CloudVolume clone, clone_disk(call, original, spec));
    return call.changed(call.path(zone, "disks", spec.name), google_number(clone.id), clone.id);
  }
  TRY(add_source(call, spec));
  TRY_ASSIGN(const CloudVolume made, call.deps.volumes.create(call.account(), spec));
  return call.changed(call.path(zone, "disks", spec.name), google_number(made.id),
                      made.metadata.copy ? made.id : "");
}

GceResult get_disk(const GceCall& call) {
  TRY_ASSIGN(const GoogleDisk found, find_disk(call, call.names[0], call.names[1]));
  return disk_json(call, found);
}

GceResult list_disks(const GceCall& call) {
  TRY_ASSIGN(const auto all, disks_in(call));
  std::vector<json> out;
  for (const GoogleDisk& one : all) {
    if (!call.method.is_aggregated() && one.zone != call.names[0]) continue;
    out.push_back(disk_json(call, one));
  }
  return gce_list(call, "disk", std::move(out));
}

GceResult delete_disk(const GceCall& call) {
  TRY_ASSIGN(const GoogleDisk found, disk_to_change(call));
  const std::string path = call.path(found.zone, "disks", found.name);
  if (found.volume.attachment) {
    const std::string user = instance_name_of(call, found.volume.attachment->instance);
    return gce_error(gce::kInUse, "The disk resource '" + path + "' is already being used by '" +
                                      call.path(found.zone, "instances", user) + "'");
  }
  TRY(call.deps.volumes.remove(call.account(), found.volume.id));
  return call.changed(path, google_number(found.volume.id));
}

}  // namespace strata::cloud
