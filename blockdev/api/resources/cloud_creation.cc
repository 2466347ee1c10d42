// CloudVolumes: volume creation, idempotent by client token and unique by name.
#include <fmt/format.h>

#include <algorithm>

#include "blockdev/api/resources/cloud_errors.h"
#include "blockdev/api/resources/cloud_volumes.h"
#include "blockdev/api/resources/sector_tag.h"

namespace strata::cloud {
namespace {

// How long a record may exist without its volume: creation writes the record first.
constexpr std::chrono::hours kOrphanMetadataAgeMax{1};
// On Ceph, up to this much snapshot data is copied before the call returns.
constexpr uint64_t kFilledAtOnce = 64 * kMiB;

// A volume without readable metadata has size 0 and perhaps a new name, so the record may be its
// own. It must keep that record, and no second volume may get its id.
Status check_not_damaged(const volume::Catalog& catalog, const CloudMetadata& metadata) {
  for (const volume::VolumeInfo& one : catalog.list()) {
    if (one.health.usable()) continue;
    if (one.size_bytes != 0 && one.name != metadata.id && one.name != metadata.name) continue;
    return cloud::error(cloud::kIncorrectState,
                        "The volume " + metadata.id + " has that token, and may be damaged.");
  }
  return {};
}

}  // namespace

Status CloudVolumes::check_not_elsewhere(const CloudMetadata& metadata) const {
  const std::string instance = exports::Host{metadata.host, "", ""}.instance();
  if (!metadata.pool.empty() || hosts_.server_of(instance).empty()) return {};
  return Error(Code::kAlreadyExists, cloud::kIncorrectState,
               fmt::format("The volume {} has that token or name. It is local to the server on "
                           "the instance {}; ask that server.",
                           metadata.id, instance));
}

Result<CloudVolumes::CreationLocks> CloudVolumes::lock_for_creation(const std::string& account,
                                                                    const CloudVolumeSpec& spec) {
  CreationLocks locks;
  worker::Peers& peers = deps_.peers();
  TRY(forget_gone());
  CloudMetadataStore::All candidates;
  if (!spec.token.empty()) {
    TRY_ASSIGN(locks.token, peers.lock(fmt::format("volume-token/{}/{}", account, spec.token)));
    TRY_ASSIGN(candidates, metadata_.look_up(by_token(account, spec.token)));
  }
  if (!spec.scope.empty()) {
    TRY_ASSIGN(locks.name,
               peers.lock(fmt::format("volume-name/{}/{}/{}", account, spec.scope, spec.name)));
    TRY_ASSIGN(auto namesakes, metadata_.look_up(by_name(spec.scope, spec.name)));
    candidates.merge(namesakes);
  }
  for (const auto& [id, metadata] : candidates) {
    if (metadata->owner != account || !metadata->deleted_by.empty()) continue;
    const bool same = locks.token && metadata->token == spec.token && metadata->is_in(spec.region);
    if (!same && !(locks.name && metadata->scope == spec.scope && metadata->name == spec.name))
      continue;
    TRY(catch_up({.id = metadata->whole_id}));
    if (!is_ours(*metadata) && local_name(*metadata).empty()) {
      TRY(check_not_elsewhere(*metadata));
      continue;
    }
    if (!same) continue;
    if (metadata->request != spec.request) return token_reused();
    auto there = find(account, id);
    if (there.ok()) {
      // The server that was creating it may have died.
      if (metadata->copy) retries_.add(id);
      locks.made = std::move(*there);
      break;
    }
    if (there.error().code != Code::kNotFound) return there.error();
    TRY(check_not_damaged(deps_.catalog, *metadata));
    // The server stopped before the volume was there, or it was deleted.
    locks.left = *metadata;
  }
  return locks;
}

Status CloudVolumes::forget_gone() {
  const int64_t now = deps_.now_ms();
  const int64_t old = now - std::chrono::milliseconds(kOrphanMetadataAgeMax).count();
  if (forgot_gone_ms_ > old && forgot_gone_ms_ <= now) return {};
  forgot_gone_ms_ = now;
  TRY_ASSIGN(CloudMetadataStore::All gone, metadata_.scan());
  TRY(catch_up({}));
  std::erase_if(gone, [&](const auto& one) {
    const CloudMetadata& record = *one.second;
    return !is_ours(record) || record.made_ms >= old || record.copy || !local_name(record).empty();
  });
  if (gone.empty()) return {};
  // Any metadata record may belong to a volume that cannot be read.
  for (const volume::VolumeInfo& one : deps_.catalog.list()) {
    if (!one.health.usable()) return {};
    gone.erase(cloud_id(kVolumePrefix, one.id));
  }
  if (deps_.peers().shared()) {
    // A record may also belong to a cluster volume hidden by a local volume of the same name.
    if (deps_.catalog.cluster() == nullptr) return {};
    TRY_ASSIGN(const auto shared, deps_.catalog.cluster()->list());
    for (const auto& one : shared) gone.erase(cloud_id(kVolumePrefix, one.metadata.id));
  }
  for (const auto& [id, metadata] : gone) (void)metadata_.erase(*metadata);
  return {};
}

Result<volume::VolumeInfo> CloudVolumes::make(const CloudMetadata& metadata, uint64_t gib,
                                              const volume::Provision& provision,
                                              const std::optional<CloudSnapshot>& from,
                                              const CloudEncryption::DataKey& data_key) {
  const bool in_cluster = !metadata.pool.empty();
  if (in_cluster) TRY(deps_.catalog.check_capacity());
  TRY_ASSIGN(const auto sector_bytes, tagged_sector_bytes(metadata.tags));
  const auto make_as = [&](const std::string& name) {
    if (!from) {
      volume::Provision blank = provision;
      blank.sector_bytes = sector_bytes.value_or(volume::kDefaultSectorBytes);
      return deps_.catalog.create(name, gib * kGiB,
                                  {.id = metadata.whole_id,
                                   .provision = blank,
                                   .data_key = data_key,
                                   .in_cluster = in_cluster});
    }
    return deps_.snapshots.restore(from->name, local_repository_name(), name,
                                   {.size_bytes = gib * kGiB,
                                    .provision = provision,
                                    .in_cluster = in_cluster,
                                    .id = metadata.whole_id,
                                    .data_key = data_key,
                                    .sector_bytes = sector_bytes});
  };
  auto made = make_as(metadata.name.empty() ? metadata.id : metadata.name);
  if (!made.ok() && made.error().code == Code::kAlreadyExists && !metadata.name.empty()) {
    made = make_as(metadata.id);
  }
  if (from && !in_cluster) deps_.wake_worker("hydration");
  return made;
}

CloudMetadata CloudVolumes::new_metadata(const std::string& account, const CloudVolumeSpec& spec,
                                         const std::optional<CloudMetadata>& same) const {
  CloudMetadata metadata = same ? *same : deps_.new_metadata(kVolumePrefix, account);
  if (!same) {
    metadata.pool = pool();
    metadata.token = spec.token;
    metadata.request = spec.request;
  }
  metadata.made_ms = deps_.now_ms();
  metadata.tags = spec.tags;
  metadata.source = spec.snapshot;
  metadata.description = spec.description;
  metadata.name = spec.name;
  metadata.scope = spec.scope;
  metadata.source_name = spec.source_name;
  metadata.region = spec.region;
  metadata.zone = spec.zone;
  return metadata;
}

Result<CloudSnapshot> CloudVolumes::find_source(const std::string& account, const std::string& id,
                                                VolumeTypeSpec& type) {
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
Status CloudVolumes::create_in_pool(CloudMetadata metadata,
                                    const std::optional<CloudSnapshot>& from) {
  const bool large = from && from->data_bytes > kFilledAtOnce;
  if (from && !large) metadata.copy->snapshot = from->id;
  TRY_ASSIGN(const Lock work, deps_.peers().lock(work_lock(metadata.id)));
  TRY(metadata_.add(metadata));
  if (large) {
    // Restore from a copy: the client may delete its snapshot as soon as it has the response.
    return hand_over(metadata, snapshots_.copy(kCopyAccount, from->id,
                                               {.description = metadata.id, .tags = {}}));
  }
  const Result<bool> made = make_planned(metadata);
  if (!made.ok()) {
    (void)metadata_.erase(metadata);
    return create_error(made.error());
  }
  if (!*made || !end_plan(metadata, {}).ok()) retries_.add(metadata.id);
  return {};
}

Result<CloudVolume> CloudVolumes::create(const std::string& account, const CloudVolumeSpec& spec) {
  if (!spec.snapshot.empty()) snapshots_.settle({spec.snapshot});
  TRY_ASSIGN(CreationLocks locks, lock_for_creation(account, spec));
  if (locks.made) return std::move(*locks.made);
  if (locks.left && !(locks.left->pool.empty() && pool().empty())) {
    // The image of a deleted volume keeps its id until it is gone.
    TRY(metadata_.erase(*locks.left));
    locks.left.reset();
  }
  VolumeTypeSpec type = spec.type;
  std::optional<CloudSnapshot> from;
  if (!spec.snapshot.empty()) {
    TRY_ASSIGN(from, find_source(account, spec.snapshot, type));
  }
  TRY_ASSIGN(const volume::Provision provision, spec.rules(type));
  TRY(tagged_sector_bytes(spec.tags));
  if (spec.precondition) TRY(spec.precondition());
  TRY_ASSIGN(const auto data_key, snapshots_.encryption().decide(account, spec.encryption,
                                                                 from ? from->key : std::string()));
  CloudMetadata metadata = new_metadata(account, spec, locks.left);
  if (from) {
    const std::vector<std::string>& fast = from->metadata.fast_zones;
    const bool here = fast.empty() || spec.zone.empty() || std::ranges::count(fast, spec.zone) != 0;
    metadata.fast_ms = here ? from->metadata.fast_ms : 0;
  }
  if (!metadata.pool.empty()) {
    plan(metadata, type.gib, provision, data_key, from ? from->key : std::string());
    TRY(create_in_pool(metadata, from));
    return find(account, metadata.id);
  }
  // Store the record first, so that a retry after a crash gets the same volume.
  TRY(metadata_.add(metadata));
  const auto made = make(metadata, type.gib, provision, from, data_key);
  if (!made.ok()) {
    (void)metadata_.erase(metadata);
    return create_error(made.error());
  }
  return find(account, metadata.id);
}

}  // namespace strata::cloud
