// Compute Engine calls that insert, get, list, delete and label images.
//
// An image has a snapshot of its own, which goes with it: data is shared, not copied.
#include "blockdev/api/gce/gce_errors.h"
#include "blockdev/api/gce/gce_lists.h"
#include "blockdev/api/gce/gce_methods.h"
#include "blockdev/api/gce/gce_names.h"
#include "blockdev/api/gce/name_lookup.h"
#include "blockdev/api/resources/cloud_errors.h"

namespace strata::cloud {
namespace {

using nlohmann::json;

constexpr std::string_view kFamily = "family/";

// The scope of the snapshots that belong to images.
std::string image_scope(const std::string& project) {
  return global_scope(project) + "/images";
}

json google_image_json(const GceCall& call, const CloudImage& image) {
  const MachineImageInfo& info = image.info();
  const char* status = image.state == SnapshotState::kPending ? "PENDING" : "READY";
  if (image.state == SnapshotState::kFailed) status = "FAILED";
  uint64_t gib = 0;
  if (!info.devices.empty()) gib = info.devices.front().gib;
  json out = {{"kind", "compute#image"},
              {"id", std::to_string(google_number(image.id))},
              {"creationTimestamp", gce_time(image.metadata.made_ms)},
              {"name", info.name},
              {"sourceType", "RAW"},
              {"status", status},
              {"diskSizeGb", std::to_string(gib)},
              {"selfLink", call.link(call.path("", "images", info.name))}};
  if (!image.metadata.description.empty()) out["description"] = image.metadata.description;
  if (!info.family.empty()) out["family"] = info.family;
  add_labels(out, image.metadata.tags);
  const std::string& source = image.metadata.source_name;
  if (source.find("/global/images/") != std::string::npos) {
    out["sourceImage"] = call.link(source);
  } else if (!source.empty()) {
    const bool of_disk = source.find("/disks/") != std::string::npos;
    out[of_disk ? "sourceDisk" : "sourceSnapshot"] = call.link(source);
  }
  return out;
}

// The image's own snapshot, of the disk, image or snapshot that the call names.
Result<CloudSnapshot> snapshot_of_source(const GceCall& call, CloudImageSpec& image) {
  SnapshotSpec spec{.description = "Of the image " + image.info.name, .tags = {}};
  spec.name = image.info.name;
  spec.scope = image_scope(call.project);
  spec.timeout = kGceSnapshotWait;
  TRY_ASSIGN(const std::string of_disk, call.text("sourceDisk"));
  TRY_ASSIGN(const std::string of_snapshot, call.text("sourceSnapshot"));
  TRY_ASSIGN(const std::string of_image, call.text("sourceImage"));
  if (int{!of_disk.empty()} + int{!of_image.empty()} + int{!of_snapshot.empty()} != 1) {
    return gce_error(gce::kRequired,
                     "One of sourceDisk, sourceImage and sourceSnapshot is needed.");
  }
  if (!of_image.empty()) {
    TRY_ASSIGN(const CloudImage from, source_image(call, of_image, image.source_name));
    return call.deps.snapshots.copy(call.account(), from.info().devices.front().snapshot, spec);
  }
  if (!of_snapshot.empty()) {
    TRY_ASSIGN(const CloudSnapshot from, source_snapshot(call, of_snapshot, image.source_name));
    return call.deps.snapshots.copy(call.account(), from.id, spec);
  }
  TRY_ASSIGN(const GoogleReference named, parse_source("resource.sourceDisk", of_disk, "disks"));
  GceCall there = call;
  if (!named.project.empty()) there.project = named.project;
  TRY_ASSIGN(const GoogleDisk from, permitted_disk(there, named.zone, named.name));
  image.source_name = there.path(from.zone, "disks", from.name);
  return call.deps.snapshots.create(call.account(), from.volume.info, spec);
}

Result<CloudImage> image_to_change(const GceCall& call) {
  TRY_ASSIGN(CloudImage found, find_google_image(call, call.project, call.names[0]));
  TRY(call.may("image", found.id, &found.metadata.tags));
  return found;
}

json changed_image(const GceCall& call, const CloudImage& image, const std::string& waits = {}) {
  return call.changed(call.path("", "images", image.info().name), google_number(image.id), waits);
}

Result<std::vector<CloudImage>> images_in(const GceCall& call, const std::string& project) {
  TRY_ASSIGN(auto all, call.deps.images.list(call.account()));
  std::erase_if(all, [&](const CloudImage& one) {
    return !one.metadata.scope.empty() && one.metadata.scope != image_scope(project);
  });
  return all;
}

}  // namespace

Result<CloudImage> find_google_image(const GceCall& call, const std::string& project,
                                     const std::string& name) {
  TRY_ASSIGN(auto all, images_in(call, project));
  const CloudImage* found = nullptr;
  for (const CloudImage& one : all) {
    const bool meant = name.starts_with(kFamily) ? one.info().family == name.substr(kFamily.size())
                                                 : one.info().name == name || one.id == name;
    if (!meant || one.info().devices.empty()) continue;
    if (found == nullptr || one.metadata.made_ms > found->metadata.made_ms) found = &one;
  }
  if (found == nullptr) return gce_not_found(image_scope(project) + "/" + name);
  return *found;
}

GceResult insert_image(const GceCall& call) {
  CloudImageSpec spec;
  TRY_ASSIGN(spec.info.name, call.need("name"));
  TRY_ASSIGN(spec.info.family, call.text("family"));
  for (const std::string& name : {spec.info.name, spec.info.family}) {
    if (!name.empty() && !is_google_name(name)) return gce_bad_name(name);
  }
  TRY_ASSIGN(const std::string type, call.text("sourceType"));
  if (!type.empty() && type != "RAW") {
    return gce_invalid("resource.sourceType", type, "RAW is expected.");
  }
  TRY_ASSIGN(spec.description, call.text("description"));
  TRY_ASSIGN(spec.tags, call.may_create("image"));
  spec.scope = image_scope(call.project);
  const auto there = find_google_image(call, call.project, spec.info.name);
  if (there.ok()) return gce_exists(call.path("", "images", spec.info.name));
  TRY_ASSIGN(const CloudSnapshot data, snapshot_of_source(call, spec));
  spec.info.devices = {{.device = "boot", .snapshot = data.id, .type = {}}};
  const auto made = call.deps.images.create(call.account(), std::move(spec));
  if (!made.ok()) {
    (void)call.deps.snapshots.remove(call.account(), data.id);
    return made.error();
  }
  return changed_image(call, *made, data.id);
}

GceResult get_image(const GceCall& call) {
  TRY_ASSIGN(const CloudImage found, find_google_image(call, call.project, call.names[0]));
  return google_image_json(call, found);
}

GceResult get_image_of_family(const GceCall& call) {
  TRY_ASSIGN(const CloudImage found,
             find_google_image(call, call.project, std::string(kFamily) + call.names[0]));
  return google_image_json(call, found);
}

GceResult list_images(const GceCall& call) {
  TRY_ASSIGN(const auto all, images_in(call, call.project));
  std::vector<json> out;
  out.reserve(all.size());
  for (const CloudImage& one : all) out.push_back(google_image_json(call, one));
  return gce_list(call, "image", std::move(out));
}

GceResult delete_image(const GceCall& call) {
  TRY_ASSIGN(const CloudImage found, image_to_change(call));
  TRY(call.deps.images.remove(call.account(), found.id));
  for (const ImageDevice& one : found.info().devices) {
    const auto data = call.deps.snapshots.find(call.account(), one.snapshot);
    if (!data.ok() || data->metadata.scope != image_scope(call.project)) continue;
    // The snapshot stays if an AMI was registered with it.
    const auto unused = call.deps.images.lock_if_unused(one.snapshot);
    if (!unused.ok() && unused.error().reason == cloud::kSnapshotInUse) continue;
    if (!unused.ok()) return unused.error();
    TRY(call.deps.snapshots.remove(call.account(), one.snapshot));
  }
  return changed_image(call, found);
}

GceResult set_image_labels(const GceCall& call) {
  TRY_ASSIGN(const CloudImage found, image_to_change(call));
  TRY_ASSIGN(const MetadataChange change, label_change(call));
  TRY(call.deps.images.edit(call.account(), found.id, change));
  return changed_image(call, found);
}

}  // namespace strata::cloud
