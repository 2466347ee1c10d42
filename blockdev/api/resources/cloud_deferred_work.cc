// CloudVolumes: deferred work, which fills new volumes and removes those deleted while being read.
//
// The metadata record says what is left to do, so a restart or another server finds it again.
#include <fmt/format.h>

#include <algorithm>

#include "blockdev/api/resources/cloud_errors.h"
#include "blockdev/api/resources/cloud_launches.h"
#include "blockdev/api/resources/cloud_volumes.h"
#include "blockdev/api/resources/sector_tag.h"
#include "common/base/log.h"
#include "common/base/wait_until.h"

namespace strata::cloud {
namespace {

// The retry queue's item that scans for other work.
constexpr const char* kSurvey = "survey";
constexpr std::chrono::seconds kSurveyEvery{10};  // for work that peers abandoned
// A survey reads all records, so its interval is longer by kSurveyEvery for each so many.
constexpr int64_t kRecordsPerSurvey = 1000;
constexpr std::chrono::seconds kTurnWait{20};

volume::Provision planned_provision(const PendingCopy& copy) {
  return {.profile = copy.profile, .iops = copy.iops, .bytes_per_second = copy.bytes_per_second};
}

bool is_being_made(const CloudMetadata& metadata) {
  return metadata.copy && metadata.copy->problem.empty();
}

// Whether a failure to create a volume on Ceph is transient: this server or a peer may succeed
// later.
bool is_retryable_create(const Error& error) {
  constexpr Code kPassing[] = {Code::kAlreadyExists, Code::kConflict, Code::kBusy, Code::kClosed,
                               Code::kTimeout};
  return std::ranges::count(kPassing, error.code) != 0 || error.reason == "cluster_fenced";
}

}  // namespace

void CloudVolumes::start() {
  hosts_.start();
  find_deferred_work();
}

void CloudVolumes::find_deferred_work() {
  retries_.add(kSurvey);
}

void CloudVolumes::stop() {
  // A volume that is being filled is left to the next server.
  if (!pool().empty()) deps_.catalog.cluster()->stop();
  hosts_.stop();
  retries_.stop();
}

Result<bool> CloudVolumes::scan_for_work() {
  const bool shared = deps_.peers().shared();
  const SteadyTime now = std::chrono::steady_clock::now();
  if (shared && now < next_scan_) return false;
  next_scan_ = now + kSurveyEvery;
  TRY_ASSIGN(const CloudMetadataStore::All all_metadata, metadata_.scan());
  for (const auto& [id, metadata] : all_metadata) {
    if (is_being_made(*metadata) || !metadata->deleted_by.empty()) retries_.add(id);
  }
  const Result<int64_t> of_snapshots = snapshots_.resume_all();
  const int64_t records = std::ssize(all_metadata) + (of_snapshots.ok() ? *of_snapshots : 0);
  next_scan_ += kSurveyEvery * (records / kRecordsPerSurvey);
  if (shared) CloudLaunches(deps_, *this).finish_abandoned();
  return !shared;
}

Result<bool> CloudVolumes::attempt(const std::string& item) {
  if (item == kSurvey) return scan_for_work();
  TRY_ASSIGN(const bool taken, deps_.peers().is_locked(work_lock(item)));
  if (taken) return false;
  TRY_ASSIGN(const Lock work, deps_.peers().lock(work_lock(item), {}));
  TRY_ASSIGN(const auto metadata, metadata_.find(item));
  if (!metadata) return true;
  TRY(catch_up({.id = metadata->whole_id}));
  TRY(deps_.instances.refresh());
  const bool deleted = !metadata->deleted_by.empty();
  const bool deleted_here = metadata->pool.empty() && metadata->deleted_by == deps_.host;
  if (!is_ours(*metadata) && !deleted_here && local_name(*metadata).empty()) return true;
  // On Ceph this includes deleted volumes, to clean up a dead server's partial work.
  if (is_being_made(*metadata) && !(deleted && metadata->pool.empty())) {
    TRY_ASSIGN(const bool done, finish_copy(*metadata, *work));
    return done && !deleted;
  }
  if (!deleted) return true;
  return finish_removal(*metadata);
}

std::string CloudVolumes::local_name(const CloudMetadata& metadata) const {
  const auto found = deps_.catalog.key({.id = metadata.whole_id});
  return found ? found->name : std::string();
}

Status CloudVolumes::mark_deleted(const CloudVolume& volume) {
  const auto mark = [&](CloudMetadata& metadata) {
    metadata.deleted_by = deps_.host;
    if (!metadata.copy) metadata.pool = volume.info.in_cluster ? pool() : std::string();
    return Status();
  };
  TRY(metadata_.change(volume.id, volume.metadata, mark));
  log::info("disks.removal_waits", {{"volume", volume.id}});
  retries_.add(volume.id);
  return {};
}

Result<bool> CloudVolumes::finish_removal(const CloudMetadata& metadata) {
  TRY_ASSIGN(const bool pending, snapshots_.resume_of(local_name(metadata)));
  if (pending || deps_.snapshots.is_snapshotting(metadata.whole_id)) return false;
  if (metadata.copy) TRY(drop_snapshot_for(metadata));
  if (const std::string name = local_name(metadata); !name.empty()) {
    TRY(deps_.volumes.remove(name));
  } else if (!metadata.pool.empty() && metadata.pool == pool()) {
    // If a local volume of the same name hides the cluster volume, a peer must remove it.
    TRY_ASSIGN(const auto hidden, deps_.catalog.cluster()->find(metadata.whole_id));
    if (hidden) return true;
  } else if (!metadata.copy && !deps_.catalog.unhealthy().empty()) {
    // The volume may only be unreadable now, and must not come back without its metadata record.
    return true;
  }
  TRY(metadata_.erase(metadata));
  return true;
}

void CloudVolumes::plan(CloudMetadata& metadata, uint64_t gib, const volume::Provision& provision,
                        const CloudEncryption::DataKey& new_key, const std::string& old_key) {
  metadata.size_bytes = gib * kGiB;
  metadata.key = new_key ? new_key->master : old_key;
  metadata.copy = PendingCopy{.profile = provision.profile,
                              .iops = provision.iops,
                              .bytes_per_second = provision.bytes_per_second,
                              .new_key = new_key.has_value()};
}

volume::VolumeInfo CloudVolumes::planned_volume(const CloudMetadata& metadata) {
  volume::VolumeInfo out;
  out.name = metadata.id;
  out.id = metadata.whole_id;
  out.size_bytes = metadata.size_bytes;
  out.created_ms = metadata.made_ms;
  out.provision = planned_provision(*metadata.copy);
  out.limits = volume::stack_settings(out.provision, out.size_bytes);
  if (!metadata.key.empty()) out.data_key.emplace().master = metadata.key;
  if (!metadata.copy->problem.empty())
    out.health = {volume::Health::State::kFailed, metadata.copy->problem};
  return out;
}

Result<CloudMetadata> CloudVolumes::plan_copy(const std::string& account, const CloudVolume& source,
                                              const CloudVolumeSpec& spec) {
  if (source.metadata.copy || !source.info.health.usable()) {
    return cloud::error(cloud::kIncorrectState, source.id + " is not 'available' or 'in-use'.");
  }
  const uint64_t least = gib_of(source.info.size_bytes);
  VolumeTypeSpec type = spec.type;
  if (type.gib == 0) type.gib = least;
  if (type.gib < least) {
    return cloud::error(cloud::kValue,
                        fmt::format("A copy of '{}' has at least {} GiB.", source.id, least));
  }
  TRY_ASSIGN(const volume::Provision provision, spec.rules(type));
  TRY(tagged_sector_bytes(spec.tags));
  if (spec.precondition) TRY(spec.precondition());
  const std::string old_key = source.info.data_key ? source.info.data_key->master : std::string();
  TRY_ASSIGN(const auto new_key, snapshots_.encryption().decide(account, spec.encryption, old_key));
  CloudMetadata metadata = new_metadata(account, spec, std::nullopt);
  metadata.source_volume = source.id;
  plan(metadata, type.gib, provision, new_key, old_key);
  return metadata;
}

Status CloudVolumes::hand_over(const CloudMetadata& metadata,
                               const Result<CloudSnapshot>& snapshot) {
  const auto name_it = [&](CloudMetadata& now) {
    if (now.copy) now.copy->snapshot = snapshot->id;
    return Status();
  };
  Status named =
      snapshot.ok() ? metadata_.change(metadata.id, metadata, name_it) : snapshot.error();
  if (named.ok()) {
    retries_.add(metadata.id);
  } else {
    if (snapshot.ok()) (void)snapshots_.remove(kCopyAccount, snapshot->id);
    (void)metadata_.erase(metadata);
  }
  return named;
}

Result<CloudVolume> CloudVolumes::copy(const std::string& account, const std::string& source_id,
                                       const CloudVolumeSpec& spec, std::chrono::seconds timeout) {
  TRY_ASSIGN(CreationLocks locks, lock_for_creation(account, spec));
  if (locks.made) return std::move(*locks.made);
  if (locks.left) TRY(metadata_.erase(*locks.left));
  TRY_ASSIGN(const CloudVolume source, find(account, source_id));
  TRY_ASSIGN(const CloudMetadata metadata, plan_copy(account, source, spec));
  TRY_ASSIGN(Lock work, deps_.peers().lock(work_lock(metadata.id)));
  TRY(metadata_.add(metadata));
  locks = {};
  const SnapshotSpec own{.description = metadata.id, .tags = {}, .timeout = kTurnWait};
  TRY(hand_over(metadata, snapshots_.create(kCopyAccount, source.info, own)));
  work.reset();
  const auto ended = [&] {
    const auto now = metadata_.find(metadata.id);
    return !now.ok() || !*now || !(*now)->copy || !(*now)->copy->problem.empty();
  };
  (void)wait_until(ended, timeout);
  return find(account, metadata.id);
}

Result<bool> CloudVolumes::make_planned(const CloudMetadata& metadata) {
  if (!local_name(metadata).empty()) return true;
  std::optional<CloudSnapshot> from;
  if (!metadata.source.empty() || !metadata.source_volume.empty()) {
    const std::string& own = metadata.copy->snapshot;
    auto found = snapshots_.find(kCopyAccount, own.empty() ? metadata.source : own);
    if (!found.ok() && found.error().code != Code::kNotFound) return false;
    if (!found.ok()) return Error(Code::kIo, "Its snapshot is not there.");
    if (found->state == SnapshotState::kFailed) return Error(Code::kIo, found->problem);
    if (!found->complete) return false;
    from = std::move(*found);
  }
  CloudEncryption::DataKey data_key;
  if (metadata.copy->new_key) {
    crypto::DataKeys* const keys = deps_.catalog.data_keys();
    if (keys == nullptr) return Error(Code::kUnsupported, "This server has no keys.");
    TRY_ASSIGN(data_key, keys->make(metadata.key));
  }
  // The source may have grown between the plan and the snapshot.
  const uint64_t gib = gib_of(std::max(metadata.size_bytes, from ? from->size_bytes : 0));
  const auto made = make(metadata, gib, planned_provision(*metadata.copy), from, data_key);
  if (made.ok() || (!metadata.pool.empty() && is_retryable_create(made.error()))) return made.ok();
  return made.error();
}

Result<bool> CloudVolumes::finish_copy(const CloudMetadata& metadata,
                                       const worker::PeerLock& work) {
  const Result<bool> made = make_planned(metadata);
  if ((made.ok() && !*made) || !work.held()) return false;
  TRY(end_plan(metadata, made.ok() ? Status() : made.error()));
  return true;
}

Status CloudVolumes::end_plan(const CloudMetadata& metadata, const Status& made) {
  // The new volume keeps the chunks that it has not fetched yet.
  TRY(drop_snapshot_for(metadata));
  const auto end_it = [&](CloudMetadata& now) {
    if (made.ok()) {
      now.copy.reset();
    } else if (now.copy) {
      now.copy->problem =
          (metadata.source_volume.empty() ? "Making it" : "The copy of " + metadata.source_volume) +
          " failed: " + made.error().message;
    }
    return Status();
  };
  return metadata_.change(metadata.id, metadata, end_it);
}

Status CloudVolumes::drop_snapshot_for(const CloudMetadata& metadata) {
  if (metadata.source_volume.empty() && metadata.copy->snapshot == metadata.source) return {};
  TRY_ASSIGN(const auto own, snapshots_.look_up(kCopyAccount, by_copy(metadata.id)));
  for (const CloudSnapshot& one : own) TRY(snapshots_.remove(kCopyAccount, one.id));
  return {};
}

}  // namespace strata::cloud
