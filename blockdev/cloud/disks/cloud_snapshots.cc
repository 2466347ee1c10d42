// CloudSnapshots: listing, lookup, creation from volumes, and deletion.
#include "blockdev/cloud/disks/cloud_snapshots.h"

#include <algorithm>
#include <thread>

#include "blockdev/cloud/disks/cloud_errors.h"
#include "common/base/wait_until.h"

namespace strata::cloud {
namespace {

constexpr std::chrono::milliseconds kRoomPause{250};
constexpr unsigned kAllPercent = 100;

std::string volume_of(std::string_view whole_id) {
  return whole_id == snapshot::kNoVolumeId || whole_id.empty() ? std::string(kVolumeOfUploads)
                                                               : cloud_id(kVolumePrefix, whole_id);
}

Error snapshot_error(const Error& error) {
  if (error.code == Code::kConflict) return cloud::error(cloud::kSnapshotRate, error.message);
  if (error.code == Code::kBusy) return cloud::error(cloud::kSnapshotLimit, error.message);
  return error;
}

}  // namespace

CloudSnapshots::CloudSnapshots(const CloudGround& ground)
    : ground_(ground),
      encryption_(ground_),
      notes_([this] { return ground_.snapshots.repository(own_place_name()); },
             std::string(chunks::kNotesPrefix)),
      sharings_([this] { return ground_.snapshots.repository(own_place_name()); }),
      reports_([this](const std::string& name) { return report(name); }) {}

CloudSnapshot CloudSnapshots::completed(const snapshot::SnapshotInfo& info,
                                        const CloudNote* note) const {
  CloudSnapshot out;
  out.id = cloud_id(kSnapshotPrefix, info.id);
  out.name = info.name;
  out.size_bytes = info.size_bytes;
  out.data_bytes = info.data_bytes;
  out.complete = true;
  out.started_ms = info.created_ms;
  out.volume = volume_of(info.volume_id);
  if (info.data_key) out.key = info.data_key->master;
  if (note != nullptr) out.note = *note;
  out.note.id = out.id;
  out.note.whole_id = info.id;
  out.percent = ground_.percent_past(out.note.made_ms);
  if (out.percent < kAllPercent) out.state = SnapshotState::kPending;
  return out;
}

bool CloudSnapshots::visible(const std::string& account, const CloudNote& note,
                             Sharings* read) const {
  if (!note.deleted_by.empty()) return false;
  const std::string& owner = ground_.owner_of(note);
  if (account == owner || account == kCopyAccount) return true;
  if (std::ranges::count(note.shared_with, account) != 0) return true;
  if (std::ranges::count(note.shared_with, "all") == 0) return false;
  if (read == nullptr) return sharings_.of(owner) != PublicSharing::kBlocked;
  if (!read->contains(owner)) read->emplace(owner, sharings_.of(owner));
  return read->at(owner) != PublicSharing::kBlocked;
}

Result<std::vector<CloudSnapshot>> CloudSnapshots::list(const std::string& account) {
  TRY_ASSIGN(const auto complete, ground_.snapshots.list(own_place_name()));
  // In this order: a metadata record is written before its manifest, so none is taken for
  // another's.
  TRY_ASSIGN(CloudNotes::All notes, notes_.all());
  std::vector<CloudSnapshot> out;
  Sharings sharings;
  for (const auto& [name, note] : notes) {
    if (!note->deleted_by.empty()) finish_deleting(name, *note);
  }
  const CloudNote none;
  for (const snapshot::SnapshotInfo& info : complete) {
    if (info.id.empty()) continue;  // unreadable
    const auto entry = notes.extract(info.name);
    const CloudNote* const note = entry ? entry.mapped().get() : nullptr;
    if (!visible(account, note != nullptr ? *note : none, &sharings)) continue;
    if (note == nullptr && info.name == cloud_id(kSnapshotPrefix, info.id)) {
      // An API made it: it was deleted between the two listings, or has lost its metadata record.
      TRY_ASSIGN(snapshot::Repository * own, ground_.snapshots.repository(own_place_name()));
      TRY_ASSIGN(const bool there, own->store().has_manifest(info.name));
      if (!there) continue;
    }
    out.push_back(completed(info, note));
  }
  for (const auto& [name, note] : notes) {
    if (!visible(account, *note, &sharings)) continue;
    TRY_ASSIGN(auto one, unfinished(name, *note));
    if (one) out.push_back(std::move(*one));
  }
  std::ranges::sort(out, {}, &CloudSnapshot::id);
  return out;
}

Result<CloudSnapshot> CloudSnapshots::find(const std::string& account, const std::string& id) {
  if (!is_cloud_id(kSnapshotPrefix, id)) return cloud::no_snapshot(id.substr(0, 64));
  // Those that were made by an API are called by their id.
  TRY_ASSIGN(const auto note, notes_.find(id));
  if (note && visible(account, *note)) {
    const auto info = ground_.snapshots.show(id, own_place_name());
    if (info.ok()) return completed(*info, note.get());
    if (info.error().code != Code::kNotFound) return info.error();
    TRY_ASSIGN(auto one, unfinished(id, *note));
    if (one) return std::move(*one);
    return cloud::no_snapshot(id);
  }
  TRY_ASSIGN(const auto all, list(account));
  const auto found = std::ranges::find(all, id, &CloudSnapshot::id);
  if (found != all.end()) return *found;
  return cloud::no_snapshot(id);
}

Result<CloudSnapshot> CloudSnapshots::find_own(const std::string& account, const std::string& id) {
  TRY_ASSIGN(CloudSnapshot found, find(account, id));
  if (account == ground_.owner_of(found.note)) return found;
  return Error(Code::kPermissionDenied, cloud::kDenied,
               "You do not own the snapshot '" + found.id + "'.");
}

CloudNote CloudSnapshots::new_note(const std::string& account, const SnapshotWish& wish) const {
  CloudNote note;
  note.whole_id = ground_.random_id();
  note.id = cloud_id(kSnapshotPrefix, note.whole_id);
  note.host = ground_.host;
  note.owner = account;
  note.made_ms = ground_.now_ms();
  note.tags = wish.tags;
  note.token = wish.token;
  note.request = wish.request;
  note.description = wish.description;
  note.name = wish.name;
  note.place = wish.place;
  note.source_name = wish.source_name;
  note.kind = wish.kind;
  note.region = wish.region;
  return note;
}

Result<CloudSnapshot> CloudSnapshots::begin_job(const volume::VolumeInfo& volume, CloudNote note,
                                                std::shared_ptr<snapshot::CommonInstant> common) {
  note.source = cloud_id(kVolumePrefix, volume.id);
  note.size_bytes = volume.size_bytes;
  if (volume.data_key) note.key = volume.data_key->master;
  return run_job(note, [&](const snapshot::JobTies& ties) -> Result<uint64_t> {
    const auto job =
        ground_.snapshots.create(volume.name, note.id, own_place_name(), 0,
                                 {.id = note.whole_id, .common = std::move(common), .ties = ties});
    return job.ok() ? job : snapshot_error(job.error());
  });
}

Result<CloudSnapshot> CloudSnapshots::begin_named(const std::string& account,
                                                  const volume::VolumeInfo& volume,
                                                  const SnapshotWish& wish, bool& is_new) {
  Lock token;
  TRY_ASSIGN(auto same, find_token(account, wish, token));
  is_new = !same;
  if (same) return std::move(*same);
  Lock name;
  if (wish.may_be_made) {
    TRY_ASSIGN(name, ground_.peers().lock("snapshot-name/" + account + "/" + wish.place + "/" +
                                          wish.name));
    TRY(wish.may_be_made());
  }
  return begin_job(volume, new_note(account, wish), nullptr);
}

Result<CloudSnapshot> CloudSnapshots::create(const std::string& account,
                                             const volume::VolumeInfo& volume,
                                             const SnapshotWish& wish) {
  bool is_new = true;
  auto begun = begin_named(account, volume, wish, is_new);
  const Deadline end = Deadline::after(wish.patience);
  const auto must_wait = [&] {
    return !begun.ok() && (begun.error().reason == cloud::kSnapshotRate ||
                           begun.error().reason == cloud::kSnapshotLimit);
  };
  // Wait for the volume's other snapshot to end. At the job limit, pause and try again.
  const auto my_turn = [&] { return !ground_.snapshots.is_making(volume.id); };
  while (must_wait() && !end.passed(std::chrono::steady_clock::now()) &&
         wait_until(my_turn, wish.patience)) {
    if (begun.error().reason == cloud::kSnapshotLimit) std::this_thread::sleep_for(kRoomPause);
    begun = begin_named(account, volume, wish, is_new);
  }
  TRY_ASSIGN(CloudSnapshot made, std::move(begun));
  if (!is_new) return made;
  if (const Status past = wait_for_instant(made); !past.ok()) {
    (void)take_back(made);
    return past.error();
  }
  return made;
}

Result<std::vector<CloudSnapshot>> CloudSnapshots::create_together(
    const std::string& account, const std::vector<volume::VolumeInfo>& volumes,
    const SnapshotWish& wish) {
  const auto is_busy = [&](const volume::VolumeInfo& one) {
    return ground_.snapshots.is_making(one.id);
  };
  (void)wait_until([&] { return std::ranges::none_of(volumes, is_busy); }, wish.patience);
  const auto common = std::make_shared<snapshot::CommonInstant>(volumes.size());
  std::vector<CloudSnapshot> made;
  made.reserve(volumes.size());
  Status good;
  for (const volume::VolumeInfo& volume : volumes) {
    CloudNote note = new_note(account, wish);
    if (const auto own = wish.tags_by_volume.find(volume.id); own != wish.tags_by_volume.end()) {
      note.tags.insert(own->second.begin(), own->second.end());
    }
    auto one = begin_job(volume, std::move(note), volumes.size() > 1 ? common : nullptr);
    if (!one.ok()) {
      good = one.error();
      common->call_off();
      break;
    }
    made.push_back(std::move(*one));
  }
  for (const CloudSnapshot& one : made) {
    if (good.ok()) good = wait_for_instant(one);
  }
  if (good.ok()) return made;
  for (const CloudSnapshot& one : made) (void)take_back(one);
  return good.error();
}

Status CloudSnapshots::remove(const std::string& account, const std::string& id) {
  TRY_ASSIGN(const CloudSnapshot found, find_own(account, id));
  if (found.complete) {
    const Status removed = ground_.snapshots.remove(found.name, own_place_name());
    if (!removed.ok() && removed.error().code == Code::kConflict) {
      return cloud::error(cloud::kSnapshotInUse, removed.error().message);
    }
    if (!removed.ok() && removed.error().code == Code::kNotFound) return cloud::no_snapshot(id);
    TRY(Status(removed));
  } else {
    TRY(take_back(found));
  }
  close(found.id);
  ground_.hurry("snapshot-gc");
  return {};
}

Status CloudSnapshots::edit(const std::string& account, const std::string& id,
                            const std::function<Status(CloudNote& note)>& change) {
  TRY_ASSIGN(const CloudSnapshot found, find_own(account, id));
  Status changed = notes_.change(found.name, found.note, change);
  if (!changed.ok() && changed.error().code == Code::kNotFound) return cloud::no_snapshot(id);
  close(found.id);
  return changed;
}

Status CloudSnapshots::check_not_archived(const CloudSnapshot& snapshot) const {
  if (!snapshot.note.tiering.is_archived(ground_.now_ms())) return {};
  return cloud::error(cloud::kIncorrectState,
                      "The snapshot '" + snapshot.id + "' is archived; restore it first.");
}

}  // namespace strata::cloud
