#include "blockdev/cloud/disks/cloud_snapshots.h"

#include <algorithm>
#include <thread>

#include "blockdev/cloud/disks/cloud_errors.h"
#include "common/base/wait_until.h"

namespace strata::cloud {
namespace {

constexpr std::string_view kVolumeOfUploads = "vol-ffffffff";
constexpr std::chrono::seconds kInstantWait{50};  // clients wait for a minute
constexpr std::chrono::seconds kCancelWait{20};
constexpr std::chrono::seconds kSettleTime{2};
constexpr std::chrono::milliseconds kRoomPause{250};
constexpr unsigned kAllPercent = 100;

std::string volume_of(std::string_view whole_id) {
  return whole_id == snapshot::kNoVolumeId || whole_id.empty() ? std::string(kVolumeOfUploads)
                                                               : cloud_id(kVolumePrefix, whole_id);
}

CloudSnapshot complete_one(const snapshot::SnapshotInfo& info, const CloudNote* note) {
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
  return out;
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
      sharings_([this] { return ground_.snapshots.repository(own_place_name()); }) {}

CloudSnapshot CloudSnapshots::shown(CloudSnapshot complete) const {
  complete.percent = ground_.percent_past(complete.note.made_ms);
  if (complete.percent < kAllPercent) complete.state = SnapshotState::kPending;
  return complete;
}

bool CloudSnapshots::visible(const std::string& account, const CloudNote& note) const {
  const std::string& owner = ground_.owner_of(note);
  if (account == owner || account == kCopyAccount) return true;
  return std::ranges::any_of(note.shared_with, [&](const std::string& with) {
    return with == account || (with == "all" && sharings_.of(owner) != PublicSharing::kBlocked);
  });
}

std::optional<uint64_t> CloudSnapshots::job_of(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  const auto found = jobs_.find(name);
  return found == jobs_.end() ? std::nullopt : std::optional(found->second);
}

CloudSnapshot CloudSnapshots::unfinished(const std::string& name, const CloudNote& note) {
  CloudSnapshot out;
  out.id = note.id;
  out.name = name;
  out.note = note;
  out.size_bytes = note.size_bytes;
  out.started_ms = note.made_ms;
  out.key = note.key;
  out.volume = note.source.empty() ? std::string(kVolumeOfUploads) : note.source;
  out.percent = 0;
  out.state = SnapshotState::kPending;
  if (ground_.uploads.has(name)) {
    const std::lock_guard lock(mutex_);
    const auto said = progress_.find(name);
    if (said != progress_.end()) out.percent = std::min(said->second, kAllPercent - 1);
    return out;
  }
  if (note.host != ground_.host) return out;
  const auto number = job_of(name);
  const auto job = number ? ground_.snapshots.jobs().show(*number)
                          : Result<snapshot::JobStatus>(Error(Code::kNotFound, ""));
  if (job.ok() && !job->failed) {
    if (job->total_bytes > 0) {
      // All is there only when the manifest is.
      out.percent = static_cast<unsigned>(
          std::min<uint64_t>(job->done_bytes * kAllPercent / job->total_bytes, kAllPercent - 1));
    }
    return out;
  }
  out.state = SnapshotState::kFailed;
  out.problem = job.ok() ? job->message : "It was not complete when the server stopped.";
  return out;
}

void CloudSnapshots::settle(const std::vector<std::string>& ids) const {
  const auto under_way = [&](const std::string& id) {
    const auto number = job_of(id);
    const auto job = number ? ground_.snapshots.jobs().show(*number)
                            : Result<snapshot::JobStatus>(Error(Code::kNotFound, ""));
    return job.ok() && !job->ended;
  };
  (void)wait_until([&] { return std::ranges::none_of(ids, under_way); }, kSettleTime);
}

Result<std::vector<CloudSnapshot>> CloudSnapshots::list(const std::string& account) {
  // In this order: one that is completed meanwhile is met as pending or as complete, never missed.
  TRY_ASSIGN(const CloudNotes::All notes, notes_.all());
  std::map<std::string, CloudSnapshot> found;
  for (const auto& [name, note] : notes) {
    if (visible(account, *note)) found.emplace(note->id, unfinished(name, *note));
  }
  TRY_ASSIGN(const auto complete, ground_.snapshots.list(own_place_name()));
  const CloudNote none;
  for (const snapshot::SnapshotInfo& info : complete) {
    if (info.id.empty()) continue;  // unreadable
    const auto note = notes.find(info.name);
    if (!visible(account, note == notes.end() ? none : *note->second)) continue;
    CloudSnapshot one =
        shown(complete_one(info, note == notes.end() ? nullptr : note->second.get()));
    found.insert_or_assign(one.id, std::move(one));
  }
  std::vector<CloudSnapshot> out;
  out.reserve(found.size());
  for (auto& [id, one] : found) out.push_back(std::move(one));
  return out;
}

Result<CloudSnapshot> CloudSnapshots::find(const std::string& account, const std::string& id) {
  // Those that were made by an API are called by their id.
  if (is_cloud_id(kSnapshotPrefix, id)) {
    TRY_ASSIGN(const auto note, notes_.find(id));
    if (note && visible(account, *note)) {
      CloudSnapshot pending = unfinished(id, *note);
      const auto info = ground_.snapshots.show(id, own_place_name());
      if (info.ok()) return shown(complete_one(*info, note.get()));
      if (info.error().code != Code::kNotFound) return info.error();
      return pending;
    }
    TRY_ASSIGN(const auto all, list(account));
    for (const CloudSnapshot& one : all) {
      if (one.id == id) return one;
    }
  }
  return cloud::no_snapshot(id.substr(0, 64));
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
  TRY(notes_.put(note.id, note));
  const auto job = ground_.snapshots.create(volume.name, note.id, own_place_name(), 0,
                                            {.id = note.whole_id, .common = std::move(common)});
  if (!job.ok()) {
    (void)notes_.remove(note.id);
    return snapshot_error(job.error());
  }
  note_job(note.id, *job);
  return unfinished(note.id, note);
}

void CloudSnapshots::note_job(const std::string& name, uint64_t job) {
  const std::lock_guard lock(mutex_);
  // Only the last ones can be looked at anyway.
  if (jobs_.size() > 4 * snapshot::kEndedJobsKept) {
    std::erase_if(jobs_,
                  [&](const auto& one) { return !ground_.snapshots.jobs().show(one.second).ok(); });
  }
  jobs_[name] = job;
}

Status CloudSnapshots::wait_for_instant(const CloudSnapshot& made) {
  const auto number = job_of(made.name);
  snapshot::JobStatus now;
  const bool past = wait_until(
      [&] {
        const auto job = ground_.snapshots.jobs().show(number.value_or(0));
        if (job.ok()) now = *job;
        return !job.ok() || now.instant || now.ended;
      },
      kInstantWait);
  if (past && !now.failed) return {};
  return cloud::error(
      cloud::kIncorrectState,
      now.failed ? now.message : "The volume is not ready for a snapshot yet; try again later.");
}

void CloudSnapshots::take_back(const CloudSnapshot& made) {
  if (const auto job = job_of(made.name)) {
    (void)ground_.snapshots.jobs().cancel(*job);
    const auto ended = [&] {
      const auto status = ground_.snapshots.jobs().show(*job);
      return !status.ok() || status->ended;
    };
    (void)wait_until(ended, kCancelWait);
  }
  (void)ground_.snapshots.remove(made.name, own_place_name());
  (void)notes_.remove(made.name);
}

Result<CloudSnapshot> CloudSnapshots::begin_named(const std::string& account,
                                                  const volume::VolumeInfo& volume,
                                                  const SnapshotWish& wish, bool& is_new) {
  std::unique_lock one_at_a_time(creating_, std::defer_lock);
  if (!wish.token.empty() || wish.may_be_made) one_at_a_time.lock();
  TRY_ASSIGN(auto same, find_token(account, wish));
  is_new = !same;
  if (same) return std::move(*same);
  if (wish.may_be_made) TRY(wish.may_be_made());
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
  // Until the volume's other snapshot has ended; for room among all jobs, until the next attempt.
  const auto my_turn = [&] { return !ground_.snapshots.is_making(volume.id); };
  while (must_wait() && !end.passed(std::chrono::steady_clock::now()) &&
         wait_until(my_turn, wish.patience)) {
    if (begun.error().reason == cloud::kSnapshotLimit) std::this_thread::sleep_for(kRoomPause);
    begun = begin_named(account, volume, wish, is_new);
  }
  TRY_ASSIGN(CloudSnapshot made, std::move(begun));
  if (!is_new) return made;
  if (const Status past = wait_for_instant(made); !past.ok()) {
    take_back(made);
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
    auto one = begin_job(volume, std::move(note), common);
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
  for (const CloudSnapshot& one : made) take_back(one);
  return good.error();
}

Status CloudSnapshots::remove(const std::string& account, const std::string& id) {
  TRY_ASSIGN(const CloudSnapshot found, find_own(account, id));
  if (found.complete) {
    const Status removed = ground_.snapshots.remove(found.name, own_place_name());
    if (!removed.ok() && removed.error().code == Code::kConflict) {
      return cloud::error(cloud::kSnapshotInUse, removed.error().message);
    }
    TRY(Status(removed));
  } else {
    if (ground_.uploads.has(found.name)) TRY(ground_.uploads.abandon(found.name));
    take_back(found);
  }
  const std::lock_guard lock(mutex_);
  opened_.remove_if([&](const auto& one) { return one.first == found.id; });
  progress_.erase(found.name);
  ground_.hurry("snapshot-gc");
  return {};
}

Status CloudSnapshots::edit(const std::string& account, const std::string& id,
                            const std::function<Status(CloudNote& note)>& change) {
  TRY_ASSIGN(const CloudSnapshot found, find_own(account, id));
  TRY(notes_.change(found.name, found.note, change));
  const std::lock_guard lock(mutex_);
  opened_.remove_if([&](const auto& one) { return one.first == found.id; });
  return {};
}

Status CloudSnapshots::check_not_archived(const CloudSnapshot& snapshot) const {
  if (!snapshot.note.tiering.is_archived(ground_.now_ms())) return {};
  return cloud::error(cloud::kIncorrectState,
                      "The snapshot '" + snapshot.id + "' is archived; restore it first.");
}

}  // namespace strata::cloud
