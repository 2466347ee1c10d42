// SnapshotService: snapshots and restores of cluster volumes.
#include <algorithm>

#include "blockdev/volume/snapshot/chunk_workers.h"
#include "blockdev/volume/snapshot/cluster_snapshotter.h"
#include "blockdev/volume/snapshot/service.h"
#include "common/base/log.h"

namespace strata::snapshot {
namespace {

// A message on this topic is '+' or '-', followed by a volume name.
constexpr const char* kPauseTopic = "pause-volume";

void pause_here(volume::Catalog& catalog, std::string_view text) {
  if (text.empty()) return;
  catalog.pause(text.substr(1), text.front() == '+' ? kClusterPauseMax : Duration());
}

}  // namespace

void SnapshotService::handle_peer_requests(bool on) {
  const auto pause = [this](const std::string& text) { pause_here(deps_.catalog, text); };
  peers().subscribe(kPauseTopic, on ? worker::Peers::TopicHandler(pause) : nullptr);
}

bool SnapshotService::is_handed_over(const worker::PeerLock& job) {
  const MutexLock lock(mutex_);
  return stopping_ || !job.held();
}

Result<bool> SnapshotService::can_resume(const std::string& volume, const std::string& name,
                                         const std::string& id) const {
  const auto there = deps_.catalog.in_cluster(volume);
  if (!there.ok() || there->image_missing) return false;
  TRY_ASSIGN(const auto instant, find_instant(*deps_.catalog.cluster(), *there, id, name));
  return instant.has_value();
}

Result<std::vector<std::string>> SnapshotService::with_instant(const std::string& volume) const {
  std::vector<std::string> out;
  const auto there = deps_.catalog.in_cluster(volume);
  if (!there.ok()) return out;
  const auto all = deps_.catalog.cluster()->snapshots(*there);
  if (!all.ok() && all.error().code == Code::kNotFound) return out;  // its image is gone
  if (!all.ok()) return all.error();
  // "strata-ID-NAME"
  constexpr size_t kNameAt = volume::kOwnClusterSnapshot.size() + repository::kIdDigits + 1;
  for (const volume::ClusterSnapshot& one : *all) {
    if (!one.name.starts_with(volume::kOwnClusterSnapshot) || one.name.size() <= kNameAt) continue;
    out.push_back(one.name.substr(kNameAt));
  }
  return out;
}

Result<repository::Manifest> SnapshotService::snapshot_in_cluster(
    const Snapshotter::Request& request, const volume::ClusterVolume& volume,
    Repository& repository, JobProgress& progress) {
  if (request.common && !peers().shared()) {
    return Error(Code::kUnsupported,
                 "volumes on Ceph have a common instant with others only on a server with --store");
  }
  const auto pause = [&](bool on) {
    const std::string text = (on ? "+" : "-") + request.volume_name;
    pause_here(deps_.catalog, text);
    return peers().call(kPauseTopic, text);
  };
  const auto left = [&] { return request.lock != nullptr && is_handed_over(*request.lock); };
  ClusterSnapshotter snapshotter(*deps_.catalog.cluster(), volume, repository, deps_.clock,
                                 progress, pause, left);
  return snapshotter.run(request);
}

// Copies all data before the volume appears, because peers could not fetch missing chunks.
Result<volume::VolumeInfo> SnapshotService::restore_in_cluster(const repository::Manifest& manifest,
                                                               Repository& repository,
                                                               const std::string& claim,
                                                               const std::string& volume,
                                                               const RestoreOptions& wanted) {
  const DataKey& data_key = wanted.data_key ? wanted.data_key : manifest.data_key;
  volume::CreateOptions options{.id = wanted.id,
                                .provision = wanted.provision_for(manifest),
                                .data_key = data_key,
                                .in_cluster = true};
  options.fill = [&](volume::ClusterWriter& into) {
    const std::function<Result<ChunkWork>()> make_copy = [&]() -> Result<ChunkWork> {
      TRY_ASSIGN(auto made, Reencryptor::make(data_keys(), manifest.data_key, data_key));
      const std::shared_ptr<Reencryptor> reencryptor = std::move(made);
      return ChunkWork([&, reencryptor](size_t item, MutableBytes buffer) -> Status {
        const repository::ManifestEntry& entry = manifest.chunks[item];
        TRY(repository.store().get_chunk(entry.id, buffer));
        if (reencryptor) reencryptor->apply(entry.index, buffer);
        const uint64_t inside = repository::bytes_of_chunk(entry.index, manifest.size_bytes);
        return into.write(entry.index * repository::kChunkBytes, Bytes(buffer).first(inside));
      });
    };
    return run_chunk_workers(manifest.chunks.size(), make_copy,
                             [&] { return repository.claims().renew(claim, as_bytes(volume)); });
  };
  TRY_ASSIGN(auto made, deps_.catalog.create(
                            volume, std::max(manifest.size_bytes, wanted.size_bytes), options));
  log::info("snapshot.restored", {{"snapshot", manifest.name}, {"volume", made.name}});
  return made;
}

}  // namespace strata::snapshot
