// Compute Engine calls that insert, get, list, delete and label images.
//
// An image has a snapshot of its own, which goes with it: data is shared, not copied.
#include <algorithm>

#include "blockdev/cloud/gce/gce_errors.h"
#include "blockdev/cloud/gce/gce_lists.h"
#include "blockdev/cloud/gce/gce_methods.h"
#include "blockdev/cloud/gce/gce_names.h"
#include "blockdev/cloud/gce/google_images.h"
#include "blockdev/cloud/gce/named_things.h"

namespace strata::cloud {
namespace {

using nlohmann::json;

constexpr std::string_view kFamily = "family/";

// The scope of the snapshots that belong to images.
std::string image_place(const std::string& project) {
  return global_place(project) + "/images";
}

json google_image_json(const GceCall& call, const CloudImage& image) {
  const ImageFacts& facts = image.facts();
  const char* status = image.state == SnapshotState::kPending ? "PENDING" : "READY";
  if (image.state == SnapshotState::kFailed) status = "FAILED";
  uint64_t gib = 0;
  if (!facts.devices.empty()) gib = facts.devices.front().gib;
  json out = {{"kind", "compute#image"},
              {"id", std::to_string(google_number(image.id))},
              {"creationTimestamp", gce_time(image.note.made_ms)},
              {"name", facts.name},
              {"sourceType", "RAW"},
              {"status", status},
              {"diskSizeGb", std::to_string(gib)},
              {"selfLink", call.link(call.path("", "images", facts.name))}};
  if (!image.note.description.empty()) out["description"] = image.note.description;
  if (!facts.family.empty()) out["family"] = facts.family;
  add_labels(out, image.note.tags);
  const std::string& source = image.note.source_name;
  if (!source.empty()) {
    const bool of_disk = source.find("/disks/") != std::string::npos;
    out[of_disk ? "sourceDisk" : "sourceSnapshot"] = call.link(source);
  }
  return out;
}

// The image's own snapshot, of the disk or snapshot that the call names.
Result<CloudSnapshot> snapshot_of_source(const GceCall& call, CloudImageWish& image) {
  SnapshotWish wish{.description = "Of the image " + image.facts.name, .tags = {}};
  wish.name = image.facts.name;
  wish.place = image_place(call.project);
  wish.patience = kSnapshotPatience;
  TRY_ASSIGN(const std::string of_disk, call.text("sourceDisk"));
  TRY_ASSIGN(const std::string of_snapshot, call.text("sourceSnapshot"));
  if (of_disk.empty() == of_snapshot.empty()) {
    return gce_error(gce::kRequired, "One of sourceDisk and sourceSnapshot is needed.");
  }
  if (!of_snapshot.empty()) {
    TRY_ASSIGN(const GoogleReference named,
               parse_reference("resource.sourceSnapshot", of_snapshot));
    const std::string& project = named.project.empty() ? call.project : named.project;
    TRY_ASSIGN(const GoogleSnapshot from, find_snapshot(call, project, named.name));
    TRY(call.may("snapshot", from.snapshot.id, &from.snapshot.note.tags));
    image.source_name = global_place(project) + "/snapshots/" + from.name;
    return call.ground.snapshots.copy(call.account(), from.snapshot.id, wish);
  }
  TRY_ASSIGN(const GoogleReference named, parse_reference("resource.sourceDisk", of_disk));
  TRY_ASSIGN(const GoogleDisk from, find_disk(call, named.zone, named.name));
  TRY(call.may("volume", from.volume.id, &from.volume.note.tags));
  image.source_name = call.path(from.zone, "disks", from.name);
  return call.ground.snapshots.create(call.account(), from.volume.info, wish);
}

Result<CloudImage> image_to_change(const GceCall& call) {
  TRY_ASSIGN(CloudImage found, find_google_image(call, call.project, call.names[0]));
  TRY(call.may("image", found.id, &found.note.tags));
  return found;
}

json changed_image(const GceCall& call, const CloudImage& image, const std::string& waits = {}) {
  return call.changed(call.path("", "images", image.facts().name), google_number(image.id), waits);
}

}  // namespace

Result<std::vector<CloudImage>> images_in(const GceCall& call, const std::string& project) {
  TRY_ASSIGN(auto all, call.ground.images.list(call.account()));
  std::erase_if(all, [&](const CloudImage& one) {
    return !one.note.place.empty() && one.note.place != image_place(project);
  });
  return all;
}

Result<CloudImage> find_google_image(const GceCall& call, const std::string& project,
                                     const std::string& name) {
  TRY_ASSIGN(auto all, images_in(call, project));
  const CloudImage* found = nullptr;
  for (const CloudImage& one : all) {
    const bool meant = name.starts_with(kFamily) ? one.facts().family == name.substr(kFamily.size())
                                                 : one.facts().name == name || one.id == name;
    if (!meant || one.facts().devices.empty()) continue;
    if (found == nullptr || one.note.made_ms > found->note.made_ms) found = &one;
  }
  if (found == nullptr) return gce_not_found(image_place(project) + "/" + name);
  return *found;
}

GceAnswer insert_image(const GceCall& call) {
  CloudImageWish wish;
  TRY_ASSIGN(wish.facts.name, call.need("name"));
  TRY_ASSIGN(wish.facts.family, call.text("family"));
  for (const std::string& name : {wish.facts.name, wish.facts.family}) {
    if (is_google_name(name) || (name.empty() && !wish.facts.name.empty())) continue;
    return gce_invalid("resource.name", name,
                       "Must be 1 to 63 lower-case letters, digits and hyphens, begin with a "
                       "letter, and not end with a hyphen.");
  }
  TRY_ASSIGN(const std::string type, call.text("sourceType"));
  if (!type.empty() && type != "RAW") {
    return gce_invalid("resource.sourceType", type, "RAW is expected.");
  }
  TRY_ASSIGN(wish.description, call.text("description"));
  TRY_ASSIGN(wish.tags, call.labels());
  TRY(check_labels(wish.tags, {}));
  TRY(call.may("image", "", nullptr, &wish.tags));
  wish.place = image_place(call.project);
  const auto there = find_google_image(call, call.project, wish.facts.name);
  if (there.ok()) return gce_exists(call.path("", "images", wish.facts.name));
  TRY_ASSIGN(const CloudSnapshot data, snapshot_of_source(call, wish));
  wish.facts.devices = {{.device = "boot", .snapshot = data.id, .type = {}}};
  const auto made = call.ground.images.create(call.account(), std::move(wish));
  if (!made.ok()) {
    (void)call.ground.snapshots.remove(call.account(), data.id);
    return made.error();
  }
  return changed_image(call, *made, data.id);
}

GceAnswer get_image(const GceCall& call) {
  TRY_ASSIGN(const CloudImage found, find_google_image(call, call.project, call.names[0]));
  return google_image_json(call, found);
}

GceAnswer get_image_of_family(const GceCall& call) {
  TRY_ASSIGN(const CloudImage found,
             find_google_image(call, call.project, std::string(kFamily) + call.names[0]));
  return google_image_json(call, found);
}

GceAnswer list_images(const GceCall& call) {
  TRY_ASSIGN(const auto all, images_in(call, call.project));
  std::vector<json> out;
  out.reserve(all.size());
  for (const CloudImage& one : all) out.push_back(google_image_json(call, one));
  return gce_list(call, "compute#imageList", image_place(call.project), std::move(out));
}

GceAnswer delete_image(const GceCall& call) {
  TRY_ASSIGN(const CloudImage found, image_to_change(call));
  TRY(call.ground.images.remove(call.account(), found.id));
  for (const ImageDevice& one : found.facts().devices) {
    const auto data = call.ground.snapshots.find(call.account(), one.snapshot);
    if (!data.ok() || data->note.place != image_place(call.project)) continue;
    TRY(call.ground.snapshots.remove(call.account(), one.snapshot));
  }
  return changed_image(call, found);
}

GceAnswer set_image_labels(const GceCall& call) {
  TRY_ASSIGN(const CloudImage found, image_to_change(call));
  TRY_ASSIGN(const NoteChange change, label_change(call));
  TRY(call.ground.images.edit(call.account(), found.id, change));
  return changed_image(call, found);
}

}  // namespace strata::cloud
