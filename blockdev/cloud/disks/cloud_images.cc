// Registers, lists and removes machine images, and protects their snapshots from deletion.
#include "blockdev/cloud/disks/cloud_images.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "blockdev/cloud/disks/cloud_errors.h"
#include "blockdev/cloud/disks/volume_types.h"

namespace strata::cloud {
namespace {

constexpr std::string_view kImageNotes = "image-notes/";
constexpr size_t kImageDevicesMax = 128;
constexpr size_t kImageNameMin = 3;
constexpr size_t kImageNameMax = 128;

Error no_image(std::string_view id) {
  return {Code::kNotFound, cloud::kNoImage,
          "The image id '[" + std::string(id.substr(0, 64)) + "]' does not exist"};
}

Status check_image_name(const std::string& name) {
  constexpr std::string_view kAlso = "()[] ./-'@_";
  const bool good = name.size() >= kImageNameMin && name.size() <= kImageNameMax &&
                    std::ranges::all_of(name, [&](char c) {
                      return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                             (c >= '0' && c <= '9') || kAlso.find(c) != std::string_view::npos;
                    });
  if (good) return {};
  return cloud::error(cloud::kImageName,
                      "AMI names must be between 3 and 128 characters long, and may contain "
                      "letters, numbers, '(', ')', '[', ']', '.', '/', '-', ''', '@', '_' and "
                      "spaces");
}

std::string use_lock(const std::string& snapshot) {
  return "snapshot-use/" + snapshot;
}

bool sees(const std::string& account, const std::string& owner, const CloudNote& note) {
  return account == owner || std::ranges::any_of(note.shared_with, [&](const std::string& with) {
           return with == "all" || with == account;
         });
}

}  // namespace

CloudImages::CloudImages(const CloudGround& ground, CloudSnapshots& snapshots)
    : ground_(ground),
      snapshots_(snapshots),
      notes_([this] { return ground_.snapshots.repository(own_place_name()); },
             std::string(kImageNotes)) {}

CloudImage CloudImages::joined(const CloudNote& note,
                               const std::vector<CloudSnapshot>& snapshots) const {
  CloudImage out{.id = note.id, .note = note};
  for (const ImageDevice& device : note.image->devices) {
    const auto found = std::ranges::find(snapshots, device.snapshot, &CloudSnapshot::id);
    // A snapshot that only the image's owner can see was complete when the image was made.
    if (found == snapshots.end() || found->state == SnapshotState::kCompleted) continue;
    if (out.state != SnapshotState::kFailed) out.state = found->state;
  }
  return out;
}

Result<std::vector<CloudImage>> CloudImages::list(const std::string& account) {
  TRY_ASSIGN(const CloudNotes::All notes, notes_.all());
  std::vector<CloudImage> out;
  if (notes.empty()) return out;
  TRY_ASSIGN(const auto snapshots, snapshots_.list(account));
  for (const auto& [id, note] : notes) {
    if (!note->image || !sees(account, ground_.owner_of(*note), *note)) continue;
    out.push_back(joined(*note, snapshots));
  }
  return out;
}

Result<CloudImage> CloudImages::find(const std::string& account, const std::string& id) {
  if (!is_cloud_id(kImagePrefix, id)) return no_image(id);
  TRY_ASSIGN(const auto note, notes_.find(id));
  if (!note || !note->image || !sees(account, ground_.owner_of(*note), *note)) return no_image(id);
  TRY_ASSIGN(const auto snapshots, snapshots_.list(account));
  return joined(*note, snapshots);
}

Result<CloudImage> CloudImages::find_own(const std::string& account, const std::string& id) {
  TRY_ASSIGN(CloudImage found, find(account, id));
  if (account == ground_.owner_of(found.note)) return found;
  return Error(Code::kPermissionDenied, cloud::kDenied, "You do not own the image '" + id + "'.");
}

Result<CloudImage> CloudImages::create(const std::string& account, CloudImageWish wish) {
  // An API with name scopes validates names by its own rules.
  if (wish.place.empty()) TRY(check_image_name(wish.facts.name));
  if (wish.facts.devices.empty() || wish.facts.devices.size() > kImageDevicesMax) {
    return cloud::error(cloud::kValue,
                        fmt::format("An image has from 1 to {} devices.", kImageDevicesMax));
  }
  TRY_ASSIGN(const auto name, ground_.peers().lock("image-name/" + account + "/" + wish.place +
                                                   "/" + wish.facts.name));
  // In the same order on every server.
  std::map<std::string, std::unique_ptr<worker::PeerLock>> used;
  for (const ImageDevice& device : wish.facts.devices) used.try_emplace(device.snapshot);
  for (auto& [snapshot, lock] : used) {
    TRY_ASSIGN(lock, ground_.peers().lock(use_lock(snapshot)));
  }
  for (ImageDevice& device : wish.facts.devices) {
    TRY_ASSIGN(const CloudSnapshot of, snapshots_.find(account, device.snapshot));
    const uint64_t least = gib_of(of.size_bytes);
    if (device.gib == 0) device.gib = least;
    if (device.gib < least) {
      return cloud::error(cloud::kValue,
                          fmt::format("The snapshot '{}' needs {} GiB.", device.snapshot, least));
    }
  }
  TRY_ASSIGN(const CloudNotes::All notes, notes_.all());
  for (const auto& [id, note] : notes) {
    const bool taken = note->image && note->image->name == wish.facts.name &&
                       note->place == wish.place && ground_.owner_of(*note) == account;
    if (!taken) continue;
    return cloud::error(cloud::kImageNameTaken, fmt::format("AMI name {} is already in use by AMI "
                                                            "{}",
                                                            wish.facts.name, id));
  }
  CloudNote note;
  note.whole_id = ground_.random_id();
  note.id = cloud_id(kImagePrefix, note.whole_id);
  note.host = ground_.host;
  note.owner = account;
  note.made_ms = ground_.now_ms();
  note.tags = std::move(wish.tags);
  note.description = std::move(wish.description);
  note.shared_with = std::move(wish.shared_with);
  note.image = std::move(wish.facts);
  note.place = std::move(wish.place);
  note.source_name = std::move(wish.source_name);
  TRY(notes_.put(note.id, note));
  return find(account, note.id);
}

Status CloudImages::remove(const std::string& account, const std::string& id) {
  TRY(find_own(account, id));
  return notes_.remove(id);
}

Status CloudImages::edit(const std::string& account, const std::string& id,
                         const std::function<Status(CloudNote& note)>& change) {
  TRY_ASSIGN(const CloudImage found, find_own(account, id));
  Status changed = notes_.change(found.id, found.note, change);
  return !changed.ok() && changed.error().code == Code::kNotFound ? no_image(id) : changed;
}

Result<std::unique_ptr<worker::PeerLock>> CloudImages::hold_unused(const std::string& snapshot) {
  TRY_ASSIGN(auto lock, ground_.peers().lock(use_lock(snapshot)));
  TRY_ASSIGN(const CloudNotes::All notes, notes_.all());
  for (const auto& [id, note] : notes) {
    if (!note->image) continue;
    const auto& devices = note->image->devices;
    if (std::ranges::find(devices, snapshot, &ImageDevice::snapshot) == devices.end()) continue;
    return cloud::error(cloud::kSnapshotInUse,
                        fmt::format("The snapshot {} is currently in use by {}", snapshot, id));
  }
  return lock;
}

Status CloudImages::remove_snapshot(const std::string& account, const std::string& snapshot) {
  TRY_ASSIGN(const auto unused, hold_unused(snapshot));
  return snapshots_.remove(account, snapshot);
}

}  // namespace strata::cloud
