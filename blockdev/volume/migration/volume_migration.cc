// VolumeMigration: plans each pass, finds the written ranges and copies them.
#include "blockdev/volume/migration/volume_migration.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>
#include <utility>

#include "blockdev/volume/snapshot/blocking_io.h"

namespace strata::migration {
namespace {

constexpr std::chrono::milliseconds kDrainPollInterval{2};

bool stays(const volume::VolumeInfo& volume, SkippedVolumes skipped) {
  return skipped == SkippedVolumes::kAll ||
         skipped == (volume.in_cluster ? SkippedVolumes::kInCluster : SkippedVolumes::kOnHost);
}

// A volume on a host device or a user's image file is copied to an ordinary volume.
Result<volume::Metadata> metadata_of_copy(const volume::VolumeInfo& volume) {
  const auto refusal = [&](std::string_view why) {
    return Error(Code::kConflict,
                 fmt::format("the volume '{}' cannot be moved: {}", volume.name, why));
  };
  if (!volume.health.usable()) {
    return refusal(volume.health.problem + "; repair or delete it");
  }
  volume::Metadata copy{.name = volume.name,
                        .id = volume.id,
                        .size_bytes = volume.size_bytes,
                        .created_ms = volume.created_ms,
                        .provision = volume.provision,
                        .data_key = volume.data_key};
  if (volume.device && volume.device->read_only()) {
    std::vector<layers::LayerSpec>& stack = copy.provision.layers;
    if (stack.size() == layers::kLayersMax) {
      return refusal("its copy needs the layer read-only; remove another layer");
    }
    stack.insert(stack.begin(), layers::ReadOnlySpec{});
  }
  return copy;
}

bool lists(std::string_view ids, const std::string& id) {
  for (size_t at = 0; at < ids.size(); at += volume::kIdBytes) {
    if (ids.substr(at, volume::kIdBytes) == id) return true;
  }
  return false;
}

}  // namespace

Status check_volumes_can_move(const volume::Catalog& catalog, SkippedVolumes skipped) {
  for (const volume::VolumeInfo& volume : catalog.list()) {
    if (!stays(volume, skipped)) TRY(metadata_of_copy(volume));
  }
  return {};
}

Status drain_volumes(volume::Catalog& catalog, Deadline deadline) {
  while (catalog.changes_in_flight()) {
    if (deadline.passed(std::chrono::steady_clock::now())) {
      return Error(Code::kTimeout, "a write to a volume, or a change of one, has not ended yet");
    }
    std::this_thread::sleep_for(kDrainPollInterval);
  }
  TRY(catalog.catch_up());
  for (const volume::VolumeInfo& volume : catalog.list()) {
    if (!volume.in_cluster || !volume.open) continue;
    TRY_ASSIGN(const auto held, catalog.hold_stored({volume.name, volume.id}));
    TRY_ASSIGN(const auto disk, snapshot::BlockingIo::open(held->device()));
    TRY(disk->flush());
  }
  return {};
}

Result<bool> VolumeMigration::step() {
  if (std::exchange(begins_, true)) {
    differences_ = 0;
    TRY(plan());
  }
  if (!waiting_.empty()) {
    Copy& copy = copies_.at(waiting_.back());
    const Status done = work_on(copy);
    if (!done.ok()) {
      const Result<volume::VolumeInfo> now = deps_.catalog.show(copy.metadata.name);
      if (now.ok() && now->id == copy.metadata.id) {
        return done.error().with_context("the volume " + copy.metadata.name);
      }
      ++differences_;  // it was removed or renamed: the next pass sees to it
    }
    if (!done.ok() || !copy.left.any(copy.metadata.size_bytes)) waiting_.pop_back();
  }
  begins_ = waiting_.empty();
  return begins_;
}

Status VolumeMigration::remove_copies() {
  TRY(prune({}));
  return {};
}

Result<VolumeMigration::Volumes> VolumeMigration::prune(const Volumes& wanted) {
  TRY_ASSIGN(std::vector<volume::Metadata> all, deps_.destination.list());
  Volumes kept;
  for (volume::Metadata& copy : all) {
    const auto original = wanted.find(copy.id);
    if (!lists(deps_.copies, copy.id)) {
      if (original == wanted.end()) continue;
      return Error(Code::kConflict, fmt::format("the new place has the volume '{}' of an earlier "
                                                "move: delete it there, or name another place",
                                                copy.name));
    }
    // The clouds' APIs may give a new volume the id of one that was deleted.
    if (original == wanted.end() || original->second.created_ms != copy.created_ms) {
      ++differences_;
      TRY(deps_.destination.remove(copy));
      continue;
    }
    // Rename through a temporary name, since two volumes may have swapped names.
    const std::string interim = interim_name(copy);
    if (copy.name != original->second.name && copy.name != interim) {
      TRY(deps_.destination.rename(copy, interim));
      copy.name = interim;
    }
    kept.emplace(original->first, std::move(copy));
  }
  return kept;
}

Status VolumeMigration::sync_metadata(const volume::Metadata& wanted, const Volumes& there) {
  const auto found = there.find(wanted.id);
  if (found == there.end()) {
    ++differences_;
    copies_.erase(wanted.id);
    return deps_.destination.create(wanted);
  }
  volume::Metadata copy = found->second;
  if (volume::encode_metadata(copy) != volume::encode_metadata(wanted)) ++differences_;
  if (copy.name != wanted.name) TRY(deps_.destination.rename(copy, wanted.name));
  copy.name = wanted.name;
  if (copy.size_bytes < wanted.size_bytes) TRY(deps_.destination.grow(copy, wanted.size_bytes));
  copy.size_bytes = wanted.size_bytes;
  return copy.provision == wanted.provision ? Status()
                                            : deps_.destination.set(copy, wanted.provision);
}

Status VolumeMigration::plan() {
  const std::vector<volume::VolumeInfo> all = deps_.catalog.list();
  Volumes wanted;
  for (const volume::VolumeInfo& volume : all) {
    if (stays(volume, deps_.skipped)) continue;
    TRY_ASSIGN(wanted[volume.id], metadata_of_copy(volume));
  }
  TRY_ASSIGN(const Volumes there, prune(wanted));
  // Record the ids before the copies are created.
  std::string ids;
  for (const auto& [id, metadata] : wanted) ids += id;
  if (ids != deps_.copies) TRY(deps_.remember(ids));
  deps_.copies = std::move(ids);
  std::erase_if(copies_, [&](const auto& copy) { return !wanted.contains(copy.first); });
  waiting_.clear();
  for (const volume::VolumeInfo& volume : all) {
    if (stays(volume, deps_.skipped)) continue;
    const Status alike = sync_metadata(wanted.at(volume.id), there);
    if (!alike.ok()) return alike.error().with_context("the copy of the volume " + volume.name);
    Copy& copy = copies_[volume.id];
    copy.metadata = wanted.at(volume.id);
    copy.in_cluster = volume.in_cluster;
    copy.scanned = false;
    waiting_.push_back(volume.id);
  }
  return {};
}

Status VolumeMigration::work_on(Copy& copy) {
  if (!copy.scanned) {
    TRY(copy.in_cluster ? find_writes_in_cluster(copy) : find_writes(copy));
    copy.scanned = true;
  }
  if (!copy.left.any(copy.metadata.size_bytes)) return {};
  ++differences_;
  TRY_ASSIGN(const Copied some, copy_bytes(copy));
  copied_.read_bytes += some.read_bytes;
  copied_.written_bytes += some.written_bytes;
  return {};
}

Status VolumeMigration::find_writes(Copy& copy) {
  TRY_ASSIGN(const auto written,
             deps_.catalog.take_written({copy.metadata.name, copy.metadata.id}));
  if (written) {
    copy.left.ranges.add(*written);
  } else {
    copy.left = {};
  }
  return {};
}

Status VolumeMigration::find_writes_in_cluster(Copy& copy) {
  TRY_ASSIGN(const volume::ClusterVolume volume, deps_.catalog.in_cluster(copy.metadata.name));
  if (volume.metadata.id != copy.metadata.id)
    return Error(Code::kNotFound, "it is another one now");
  volume::ClusterVolumes& cluster = *deps_.catalog.cluster();
  TRY_ASSIGN(const std::vector<volume::ClusterSnapshot> all, cluster.snapshots(volume));
  const auto base = std::ranges::find(all, copy.snapshot, &volume::ClusterSnapshot::name);
  if (base != all.end() && base->size_bytes >= copy.metadata.size_bytes) {
    TRY_ASSIGN(const auto since, cluster.changes(volume, copy.snapshot, {}));
    if (since.empty()) return {};
  }
  const std::string next = fmt::format("{}{}", volume::kMoveClusterSnapshot,
                                       std::chrono::system_clock::now().time_since_epoch().count());
  TRY(cluster.take_snapshot(volume, next));
  if (base == all.end()) {
    copy.left = {};
  } else {
    TRY_ASSIGN(const auto changed, cluster.changes(volume, copy.snapshot, next));
    for (const volume::ByteRange& range : changed) copy.left.ranges.add(range);
  }
  copy.snapshot = next;
  return deps_.catalog.end_move_snapshots(volume, next);
}

Result<Copied> VolumeMigration::copy_bytes(Copy& copy) {
  const volume::Metadata& metadata = copy.metadata;
  TRY_ASSIGN(const auto target, deps_.destination.open(metadata));
  if (!copy.in_cluster) {
    TRY_ASSIGN(const auto held, deps_.catalog.hold_stored({metadata.name, metadata.id}));
    return copy_some(held->device(), *target, metadata.size_bytes, copy.left);
  }
  TRY_ASSIGN(const volume::ClusterVolume volume, deps_.catalog.in_cluster(metadata.name));
  TRY_ASSIGN(const auto source, deps_.catalog.cluster()->open_snapshot(volume, copy.snapshot));
  return copy_some(*source, *target, metadata.size_bytes, copy.left);
}

}  // namespace strata::migration
