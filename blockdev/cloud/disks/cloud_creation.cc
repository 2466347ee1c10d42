// CloudVolumes: volume creation, idempotent by client token and unique by name.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "blockdev/cloud/disks/cloud_errors.h"
#include "blockdev/cloud/disks/cloud_volumes.h"

namespace strata::cloud {
namespace {

// How long a record may exist without its volume: creation writes the record first.
constexpr std::chrono::hours kNoteAloneMax{1};
// On Ceph, up to this much snapshot data is copied before the call returns.
constexpr uint64_t kFilledAtOnce = 64 * kMiB;

}  // namespace

Status CloudVolumes::check_not_elsewhere(const CloudNote& note) const {
  const std::string instance = exports::Host{note.host, "", ""}.instance();
  if (!note.pool.empty() || hosts_.server_of(instance).empty()) return {};
  return Error(Code::kAlreadyExists, cloud::kIncorrectState,
               fmt::format("The volume {} has that token or name. It is local to the server on "
                           "the instance {}; ask that server.",
                           note.id, instance));
}

Result<CloudVolumes::Turn> CloudVolumes::take_turn(const std::string& account,
                                                   const CloudVolumeWish& wish) {
  Turn turn;
  worker::Peers& peers = ground_.peers();
  if (!wish.token.empty()) {
    TRY_ASSIGN(turn.token, peers.lock(fmt::format("volume-token/{}/{}", account, wish.token)));
  }
  if (!wish.place.empty()) {
    TRY_ASSIGN(turn.name,
               peers.lock(fmt::format("volume-name/{}/{}/{}", account, wish.place, wish.name)));
  }
  TRY_ASSIGN(const CloudNotes::All notes, notes_.all());
  TRY(catch_up());
  forget_gone(notes);
  for (const auto& [id, note] : notes) {
    if (note->owner != account || !note->deleted_by.empty()) continue;
    const bool same = turn.token && note->token == wish.token && note->is_in(wish.region);
    if (!same && !(turn.name && note->place == wish.place && note->name == wish.name)) continue;
    if (!is_ours(*note) && name_here(*note).empty()) {
      TRY(check_not_elsewhere(*note));
      continue;
    }
    if (!same) continue;
    if (note->request != wish.request) {
      return cloud::error(cloud::kOtherParameters,
                          "The client token was used before with other parameters.");
    }
    auto there = find(account, id);
    if (there.ok()) {
      // The server that was creating it may have died.
      if (note->copy) errands_.add(id);
      turn.made = std::move(*there);
      break;
    }
    if (there.error().code != Code::kNotFound) return there.error();
    // The server stopped before the volume was there, or it was deleted.
    turn.left = *note;
  }
  return turn;
}

void CloudVolumes::forget_gone(const CloudNotes::All& notes) {
  const int64_t old = ground_.now_ms() - std::chrono::milliseconds(kNoteAloneMax).count();
  std::map<std::string, std::string> gone;  // by whole id
  for (const auto& [id, note] : notes) {
    if (is_ours(*note) && note->made_ms < old && !note->copy) gone[note->whole_id] = id;
  }
  for (const volume::VolumeKey& one : ground_.catalog.keys()) gone.erase(one.id);
  if (gone.empty()) return;
  // Any metadata record may belong to a volume that cannot be read.
  const std::vector<volume::VolumeInfo> volumes = ground_.catalog.list();
  if (!std::ranges::all_of(volumes, &volume::Health::usable, &volume::VolumeInfo::health)) return;
  if (ground_.peers().shared()) {
    // Or to one in the cluster that a local volume of its name hides.
    if (ground_.catalog.cluster() == nullptr) return;
    const auto shared = ground_.catalog.cluster()->list();
    if (!shared.ok()) return;
    for (const volume::ClusterVolume& one : *shared) gone.erase(one.metadata.id);
  }
  for (const auto& [whole_id, id] : gone) (void)notes_.remove(id);
}

Result<volume::VolumeInfo> CloudVolumes::make(const CloudNote& note, uint64_t gib,
                                              const volume::Provision& provision,
                                              const std::optional<CloudSnapshot>& from,
                                              const CloudEncryption::DataKey& data_key) {
  const bool in_cluster = !note.pool.empty();
  if (in_cluster && ground_.catalog.keys().size() >= volume::kVolumesMax) {
    return Error(Code::kTooLarge, fmt::format("there are {} volumes, as many as there can be; "
                                              "delete one first",
                                              volume::kVolumesMax));
  }
  const auto make_as = [&](const std::string& name) {
    if (!from) {
      return ground_.catalog.create(name, gib * kGiB,
                                    {.id = note.whole_id,
                                     .provision = provision,
                                     .data_key = data_key,
                                     .in_cluster = in_cluster});
    }
    return ground_.snapshots.restore(from->name, own_place_name(), name,
                                     {.size_bytes = gib * kGiB,
                                      .provision = provision,
                                      .in_cluster = in_cluster,
                                      .id = note.whole_id,
                                      .data_key = data_key});
  };
  auto made = make_as(note.name.empty() ? note.id : note.name);
  if (!made.ok() && made.error().code == Code::kAlreadyExists && !note.name.empty()) {
    made = make_as(note.id);
  }
  if (from && !in_cluster) ground_.hurry("hydration");
  return made;
}

CloudNote CloudVolumes::new_note(const std::string& account, const CloudVolumeWish& wish,
                                 const std::optional<CloudNote>& same) const {
  CloudNote note = same.value_or(CloudNote());
  if (!same) {
    note.whole_id = ground_.random_id();
    note.id = cloud_id(kVolumePrefix, note.whole_id);
    note.host = ground_.host;
    note.pool = pool();
    note.owner = account;
    note.token = wish.token;
    note.request = wish.request;
  }
  note.made_ms = ground_.now_ms();
  note.tags = wish.tags;
  note.source = wish.snapshot;
  note.description = wish.description;
  note.name = wish.name;
  note.place = wish.place;
  note.source_name = wish.source_name;
  note.region = wish.region;
  note.zone = wish.zone;
  return note;
}

Result<CloudSnapshot> CloudVolumes::find_source(const std::string& account, const std::string& id,
                                                VolumeTypeWish& type) {
  TRY_ASSIGN(CloudSnapshot from, snapshots_.find(account, id));
  if (from.state != SnapshotState::kCompleted) {
    return cloud::error(
        cloud::kIncorrectState,
        "Snapshot is in invalid state - " +
            std::string(from.state == SnapshotState::kPending ? "pending" : "error"));
  }
  TRY(snapshots_.check_not_archived(from));
  if (type.gib == 0) type.gib = gib_of(from.size_bytes);
  if (type.gib * kGiB >= from.size_bytes) return from;
  return cloud::error(cloud::kValue,
                      fmt::format("Volume of {}GiB is smaller than snapshot '{}', expect size "
                                  ">= {}GiB",
                                  type.gib, from.id, gib_of(from.size_bytes)));
}

// The metadata record is the plan, by which any server can make the volume if this one dies.
Status CloudVolumes::create_in_pool(CloudNote note, const std::optional<CloudSnapshot>& from) {
  const bool large = from && from->data_bytes > kFilledAtOnce;
  if (from && !large) note.copy->snapshot = from->id;
  TRY_ASSIGN(const Lock work, ground_.peers().lock(work_lock(note.id)));
  TRY(notes_.put(note.id, note));
  if (large) {
    // Restore from a copy: the client may delete its snapshot as soon as it has the response.
    return hand_over(note,
                     snapshots_.copy(kCopyAccount, from->id, {.description = note.id, .tags = {}}));
  }
  const Result<bool> made = make_planned(note);
  if (!made.ok()) {
    (void)notes_.remove(note.id);
    return create_error(made.error());
  }
  if (!*made || !end_plan(note, {}).ok()) errands_.add(note.id);
  return {};
}

Result<CloudVolume> CloudVolumes::create(const std::string& account, const CloudVolumeWish& wish) {
  if (!wish.snapshot.empty()) snapshots_.settle({wish.snapshot});
  TRY_ASSIGN(Turn turn, take_turn(account, wish));
  if (turn.made) return std::move(*turn.made);
  if (turn.left && !(turn.left->pool.empty() && pool().empty())) {
    // The image of a deleted volume keeps its id until it is gone.
    TRY(notes_.remove(turn.left->id));
    turn.left.reset();
  }
  VolumeTypeWish type = wish.type;
  std::optional<CloudSnapshot> from;
  if (!wish.snapshot.empty()) {
    TRY_ASSIGN(from, find_source(account, wish.snapshot, type));
  }
  TRY_ASSIGN(const volume::Provision provision, wish.rules(type));
  if (wish.may_be_made) TRY(wish.may_be_made());
  TRY_ASSIGN(const auto data_key, snapshots_.encryption().decide(account, wish.encryption,
                                                                 from ? from->key : std::string()));
  CloudNote note = new_note(account, wish, turn.left);
  if (from) {
    const std::vector<std::string>& fast = from->note.fast_zones;
    const bool here = fast.empty() || wish.zone.empty() || std::ranges::count(fast, wish.zone) != 0;
    note.fast_ms = here ? from->note.fast_ms : 0;
  }
  if (!note.pool.empty()) {
    plan(note, type.gib, provision, data_key, from ? from->key : std::string());
    TRY(create_in_pool(note, from));
    return find(account, note.id);
  }
  // First, so that a client that asks again after a crash gets the same volume.
  TRY(notes_.put(note.id, note));
  const auto made = make(note, type.gib, provision, from, data_key);
  if (!made.ok()) {
    (void)notes_.remove(note.id);
    return create_error(made.error());
  }
  return find(account, note.id);
}

}  // namespace strata::cloud
