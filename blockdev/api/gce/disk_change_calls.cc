// Compute Engine calls that change a disk's size, labels and provisioned performance.
#include "blockdev/api/gce/disk_types.h"
#include "blockdev/api/gce/gce_errors.h"
#include "blockdev/api/gce/gce_methods.h"
#include "blockdev/api/gce/gce_names.h"
#include "blockdev/api/gce/name_lookup.h"
#include "blockdev/api/gce/update_mask.h"
#include "common/base/strings.h"

namespace strata::cloud {
namespace {

nlohmann::json changed_disk(const GceCall& call, const GoogleDisk& disk) {
  return call.changed(call.path(disk.zone, "disks", disk.name), google_number(disk.volume.id));
}

Result<std::optional<uint64_t>> masked_number(const GceCall& call, const char* member) {
  if (UpdateMask(call.query).selects(member)) return call.number(member);
  return std::optional<uint64_t>();
}

// An update neither clears a member that its body lacks, nor renames the disk.
void note_unapplied(const GceCall& call, const GoogleDisk& disk) {
  const UpdateMask mask(call.query);
  for (const UpdateMask::Path& path : mask.paths()) {
    if (has_word(call.method.members, path.member) && call.body.contains(path.member)) continue;
    gateway::note_ignored(call.summary, gateway::ParameterLocation::kQuery, path.parameter);
  }
  if (mask.selects("name") && call.body.value("name", nlohmann::json(disk.name)) != disk.name) {
    call.note_ignored("name");
  }
}

// The disk's limits after the change, validated by the rules of its type.
Result<volume::Provision> provision_after(const GceCall& call, const GoogleDisk& disk,
                                          uint64_t gib) {
  const GoogleSpeeds now = google_speeds(disk.volume.info);
  VolumeTypeSpec spec{.type = disk.volume.info.provision.profile, .gib = gib};
  TRY_ASSIGN(spec.iops, masked_number(call, "provisionedIops"));
  TRY_ASSIGN(spec.throughput, masked_number(call, "provisionedThroughput"));
  if (!spec.iops && now.iops != 0) spec.iops = now.iops;
  if (!spec.throughput && now.throughput != 0) spec.throughput = now.throughput;
  return google_provision(spec);
}

}  // namespace

GceResult resize_disk(const GceCall& call) {
  TRY_ASSIGN(const GoogleDisk disk, disk_to_change(call));
  TRY_ASSIGN(const auto gib, call.number("sizeGb"));
  if (!gib) return gce_error(gce::kRequired, "Required field 'sizeGb' not specified");
  const uint64_t now = gib_of(disk.volume.info.size_bytes);
  if (*gib <= now) {
    return gce_invalid(
        "sizeGb", std::to_string(*gib),
        "New disk size must be larger than the old one, which is " + std::to_string(now) + " GB.");
  }
  TRY(provision_after(call, disk, *gib));
  TRY(call.deps.volumes.grow(call.account(), disk.volume.id, *gib));
  return changed_disk(call, disk);
}

GceResult update_disk(const GceCall& call) {
  TRY_ASSIGN(const GoogleDisk disk, disk_to_change(call));
  const uint64_t now = gib_of(disk.volume.info.size_bytes);
  note_unapplied(call, disk);
  TRY_ASSIGN(const auto wanted, masked_number(call, "sizeGb"));
  const uint64_t gib = wanted.value_or(now);
  if (gib < now) {
    return gce_invalid("resource.sizeGb", std::to_string(gib), "Disks cannot become smaller.");
  }
  TRY_ASSIGN(const volume::Provision provision, provision_after(call, disk, gib));
  if (gib > now) TRY(call.deps.volumes.grow(call.account(), disk.volume.id, gib));
  if (provision != disk.volume.info.provision) {
    TRY(call.deps.volumes.provide(call.account(), disk.volume.id, provision));
  }
  return changed_disk(call, disk);
}

GceResult set_disk_labels(const GceCall& call) {
  TRY_ASSIGN(const GoogleDisk disk, disk_to_change(call));
  TRY_ASSIGN(const MetadataChange change, label_change(call));
  TRY(call.deps.volumes.edit(call.account(), disk.volume.id, change));
  return changed_disk(call, disk);
}

}  // namespace strata::cloud
