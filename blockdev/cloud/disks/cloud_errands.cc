// CloudVolumes: deferred work, which fills new volumes and removes those deleted while being read.
//
// The metadata record says what is left to do, so a restart or another server finds it again.
#include <fmt/format.h>

#include <algorithm>

#include "blockdev/cloud/disks/cloud_errors.h"
#include "blockdev/cloud/disks/cloud_launches.h"
#include "blockdev/cloud/disks/cloud_volumes.h"
#include "common/base/log.h"
#include "common/base/wait_until.h"

namespace strata::cloud {
namespace {

// The retry queue's item that scans for other work.
constexpr const char* kSurvey = "survey";
constexpr std::chrono::seconds kSurveyEvery{10};  // for what other servers have left
constexpr std::chrono::seconds kTurnWait{20};

volume::Provision planned_provision(const PendingCopy& copy) {
  return {.profile = copy.profile, .iops = copy.iops, .bytes_per_second = copy.bytes_per_second};
}

bool is_being_made(const CloudNote& note) {
  return note.copy && note.copy->problem.empty();
}

// Whether a failure to create a volume on Ceph is transient: this server or a peer may succeed
// later.
bool may_pass(const Error& error) {
  constexpr Code kPassing[] = {Code::kAlreadyExists, Code::kConflict, Code::kBusy, Code::kClosed,
                               Code::kTimeout};
  return std::ranges::count(kPassing, error.code) != 0 || error.reason == "cluster_fenced";
}

}  // namespace

void CloudVolumes::start() {
  hosts_.start();
  errands_.add(kSurvey);
}

void CloudVolumes::stop() {
  // A volume that is being filled is left to the next server.
  if (!pool().empty()) ground_.catalog.cluster()->stop();
  hosts_.stop();
  errands_.stop();
}

Result<bool> CloudVolumes::survey() {
  const bool shared = ground_.peers().shared();
  const SteadyTime now = std::chrono::steady_clock::now();
  if (shared && now < next_survey_) return false;
  next_survey_ = now + kSurveyEvery;
  TRY_ASSIGN(const CloudNotes::All notes, notes_.all());
  for (const auto& [id, note] : notes) {
    if (is_being_made(*note) || !note->deleted_by.empty()) errands_.add(id);
  }
  (void)snapshots_.resume_all();
  if (shared) CloudLaunches(ground_, *this).finish_abandoned();
  return !shared;
}

Result<bool> CloudVolumes::attempt(const std::string& errand) {
  if (errand == kSurvey) return survey();
  TRY_ASSIGN(const bool taken, ground_.peers().is_locked(work_lock(errand)));
  if (taken) return false;
  TRY_ASSIGN(const Lock work, ground_.peers().lock(work_lock(errand), {}));
  TRY_ASSIGN(const auto note, notes_.find(errand));
  if (!note) return true;
  TRY(catch_up());
  const bool deleted = !note->deleted_by.empty();
  const bool deleted_here = note->pool.empty() && note->deleted_by == ground_.host;
  if (!is_ours(*note) && !deleted_here && name_here(*note).empty()) return true;
  // On Ceph this includes deleted volumes, to clean up a dead server's partial work.
  if (is_being_made(*note) && !(deleted && note->pool.empty())) {
    TRY_ASSIGN(const bool done, finish_copy(*note, *work));
    return done && !deleted;
  }
  if (!deleted) return true;
  return finish_removal(*note);
}

std::string CloudVolumes::name_here(const CloudNote& note) const {
  const std::vector<volume::VolumeKey> all = ground_.catalog.keys();
  const auto found = std::ranges::find(all, note.whole_id, &volume::VolumeKey::id);
  return found == all.end() ? std::string() : found->name;
}

Status CloudVolumes::mark_deleted(const CloudVolume& volume) {
  const auto mark = [&](CloudNote& note) {
    note.deleted_by = ground_.host;
    if (!note.copy) note.pool = volume.info.in_cluster ? pool() : std::string();
    return Status();
  };
  TRY(notes_.change(volume.id, volume.note, mark));
  log::info("disks.removal_waits", {{"volume", volume.id}});
  errands_.add(volume.id);
  return {};
}

Result<bool> CloudVolumes::finish_removal(const CloudNote& note) {
  TRY_ASSIGN(const bool pending, snapshots_.resume_all(note.id));
  if (pending || ground_.snapshots.is_making(note.whole_id)) return false;
  if (note.copy) TRY(drop_snapshot_for(note));
  if (const std::string name = name_here(note); !name.empty()) {
    TRY(ground_.volumes.remove(name));
  } else if (!note.pool.empty() && note.pool == pool()) {
    // A local volume may hide it: then it is another server's to remove.
    TRY_ASSIGN(const auto shared, ground_.catalog.cluster()->list());
    const auto has_id = [&](const auto& one) { return one.metadata.id == note.whole_id; };
    if (std::ranges::any_of(shared, has_id)) return true;
  } else if (!note.copy && !ground_.catalog.unhealthy().empty()) {
    // It may be one that cannot be read now, and must not come back without its metadata record.
    return true;
  }
  TRY(notes_.remove(note.id));
  return true;
}

void CloudVolumes::plan(CloudNote& note, uint64_t gib, const volume::Provision& provision,
                        const CloudEncryption::DataKey& new_key, const std::string& old_key) {
  note.size_bytes = gib * kGiB;
  note.key = new_key ? new_key->master : old_key;
  note.copy = PendingCopy{.profile = provision.profile,
                          .iops = provision.iops,
                          .bytes_per_second = provision.bytes_per_second,
                          .new_key = new_key.has_value()};
}

volume::VolumeInfo CloudVolumes::planned_volume(const CloudNote& note) {
  volume::VolumeInfo out;
  out.name = note.id;
  out.id = note.whole_id;
  out.size_bytes = note.size_bytes;
  out.created_ms = note.made_ms;
  out.provision = planned_provision(*note.copy);
  out.limits = volume::stack_settings(out.provision, out.size_bytes);
  if (!note.key.empty()) out.data_key.emplace().master = note.key;
  if (!note.copy->problem.empty())
    out.health = {volume::Health::State::kFailed, note.copy->problem};
  return out;
}

Result<CloudNote> CloudVolumes::plan_copy(const std::string& account, const CloudVolume& source,
                                          const CloudVolumeWish& wish) {
  if (source.note.copy || !source.info.health.usable()) {
    return cloud::error(cloud::kIncorrectState, source.id + " is not 'available' or 'in-use'.");
  }
  const uint64_t least = gib_of(source.info.size_bytes);
  VolumeTypeWish type = wish.type;
  if (type.gib == 0) type.gib = least;
  if (type.gib < least) {
    return cloud::error(cloud::kValue,
                        fmt::format("A copy of '{}' has at least {} GiB.", source.id, least));
  }
  TRY_ASSIGN(const volume::Provision provision, wish.rules(type));
  if (wish.may_be_made) TRY(wish.may_be_made());
  const std::string old_key = source.info.data_key ? source.info.data_key->master : std::string();
  TRY_ASSIGN(const auto new_key, snapshots_.encryption().decide(account, wish.encryption, old_key));
  CloudNote note = new_note(account, wish, std::nullopt);
  note.source_volume = source.id;
  plan(note, type.gib, provision, new_key, old_key);
  return note;
}

Status CloudVolumes::hand_over(const CloudNote& note, const Result<CloudSnapshot>& snapshot) {
  const auto name_it = [&](CloudNote& now) {
    if (now.copy) now.copy->snapshot = snapshot->id;
    return Status();
  };
  Status named = snapshot.ok() ? notes_.change(note.id, note, name_it) : snapshot.error();
  if (named.ok()) {
    errands_.add(note.id);
  } else {
    if (snapshot.ok()) (void)snapshots_.remove(kCopyAccount, snapshot->id);
    (void)notes_.remove(note.id);
  }
  return named;
}

Result<CloudVolume> CloudVolumes::copy(const std::string& account, const std::string& source_id,
                                       const CloudVolumeWish& wish, std::chrono::seconds patience) {
  TRY_ASSIGN(Turn turn, take_turn(account, wish));
  if (turn.made) return std::move(*turn.made);
  if (turn.left) TRY(notes_.remove(turn.left->id));
  TRY_ASSIGN(const CloudVolume source, find(account, source_id));
  TRY_ASSIGN(const CloudNote note, plan_copy(account, source, wish));
  TRY_ASSIGN(Lock work, ground_.peers().lock(work_lock(note.id)));
  TRY(notes_.put(note.id, note));
  turn = {};
  const SnapshotWish own{.description = note.id, .tags = {}, .patience = kTurnWait};
  TRY(hand_over(note, snapshots_.create(kCopyAccount, source.info, own)));
  work.reset();
  const auto ended = [&] {
    const auto now = notes_.find(note.id);
    return !now.ok() || !*now || !(*now)->copy || !(*now)->copy->problem.empty();
  };
  (void)wait_until(ended, patience);
  return find(account, note.id);
}

Result<bool> CloudVolumes::make_planned(const CloudNote& note) {
  if (!name_here(note).empty()) return true;
  std::optional<CloudSnapshot> from;
  if (!note.source.empty() || !note.source_volume.empty()) {
    const std::string& own = note.copy->snapshot;
    auto found = snapshots_.find(kCopyAccount, own.empty() ? note.source : own);
    if (!found.ok() && found.error().code != Code::kNotFound) return false;
    if (!found.ok()) return Error(Code::kIo, "Its snapshot is not there.");
    if (found->state == SnapshotState::kFailed) return Error(Code::kIo, found->problem);
    if (!found->complete) return false;
    from = std::move(*found);
  }
  CloudEncryption::DataKey data_key;
  if (note.copy->new_key) {
    crypto::DataKeys* const keys = ground_.catalog.data_keys();
    if (keys == nullptr) return Error(Code::kUnsupported, "This server has no keys.");
    TRY_ASSIGN(data_key, keys->make(note.key));
  }
  // The source may have grown between the plan and the snapshot.
  const uint64_t gib = gib_of(std::max(note.size_bytes, from ? from->size_bytes : 0));
  const auto made = make(note, gib, planned_provision(*note.copy), from, data_key);
  if (made.ok() || (!note.pool.empty() && may_pass(made.error()))) return made.ok();
  return made.error();
}

Result<bool> CloudVolumes::finish_copy(const CloudNote& note, const worker::PeerLock& work) {
  const Result<bool> made = make_planned(note);
  if ((made.ok() && !*made) || !work.held()) return false;
  TRY(end_plan(note, made.ok() ? Status() : made.error()));
  return true;
}

Status CloudVolumes::end_plan(const CloudNote& note, const Status& made) {
  // The new volume keeps the chunks that it has not fetched yet.
  TRY(drop_snapshot_for(note));
  const auto end_it = [&](CloudNote& now) {
    if (made.ok()) {
      now.copy.reset();
    } else if (now.copy) {
      now.copy->problem =
          (note.source_volume.empty() ? "Making it" : "The copy of " + note.source_volume) +
          " failed: " + made.error().message;
    }
    return Status();
  };
  return notes_.change(note.id, note, end_it);
}

Status CloudVolumes::drop_snapshot_for(const CloudNote& note) {
  if (note.source_volume.empty() && note.copy->snapshot == note.source) return {};
  TRY_ASSIGN(const auto all, snapshots_.list(kCopyAccount));
  for (const CloudSnapshot& one : all) {
    if (one.note.owner != kCopyAccount || one.note.description != note.id) continue;
    TRY(snapshots_.remove(kCopyAccount, one.id));
  }
  return {};
}

}  // namespace strata::cloud
