// SnapshotBuilder: claims the repository, stores chunks and assembles the manifest.
#include "blockdev/volume/snapshot/snapshot_builder.h"

#include <algorithm>
#include <thread>

#include "common/base/log.h"

namespace strata::snapshot {
namespace {

using repository::Manifest;

constexpr std::chrono::minutes kCollectorWaitMax{10};
// Polling interval for cancellation and the rate limit.
constexpr std::chrono::milliseconds kCancelPollInterval{50};

}  // namespace

Result<Manifest> SnapshotBuilder::run(const Request& request) {
  TRY(repository::check_snapshot_name(request.name));
  const std::string claim = repository_.claims().create_key(request.id);
  TRY(repository_.claims().enter(claim, as_bytes(request.name), Deadline::after(kCollectorWaitMax),
                                 std::chrono::milliseconds(200),
                                 [this] { return progress_.cancelled.load(); }));
  auto made = run_claimed(request);
  const Status left = repository_.claims().leave(claim);
  if (!left.ok()) {
    log::warning("snapshot.claim_left", {{"claim", claim}, {"error", left.error().message}});
  }
  return made;
}

Status SnapshotBuilder::renew_claim(const Request& request) {
  repository::Claims& claims = repository_.claims();
  return claims.renew(claims.create_key(request.id), as_bytes(request.name));
}

Status SnapshotBuilder::check_name_free(const std::string& name) {
  TRY_ASSIGN(const bool taken, repository_.store().has_manifest(name));
  if (!taken) return {};
  return Error(Code::kAlreadyExists, "there is a snapshot '" + name + "' already");
}

Status SnapshotBuilder::set_base(Manifest base) {
  base_ = std::move(base);
  const auto give_up = [this] { return progress_.cancelled.load(); };
  TRY_ASSIGN(suspects_, repository_.store().suspect_chunks(*base_, give_up));
  return {};
}

void SnapshotBuilder::begin_copying(uint64_t rate) {
  const MutexLock lock(mutex_);
  made_.created_ms = clock_.wall_now().time_since_epoch().count();
  bucket_.set_rate(rate, std::chrono::steady_clock::now());
}

Status SnapshotBuilder::pause_for_rate() {
  SteadyTime ready;
  {
    const MutexLock lock(mutex_);
    ready = bucket_.ready();
    bucket_.take(repository::kChunkBytes, std::chrono::steady_clock::now());
  }
  for (;;) {
    if (progress_.cancelled.load()) return Error(Code::kConflict, "the snapshot was cancelled");
    const SteadyTime now = std::chrono::steady_clock::now();
    if (now >= ready) return {};
    std::this_thread::sleep_for(std::min<Duration>(kCancelPollInterval, ready - now));
  }
}

Status SnapshotBuilder::add_chunk(uint32_t chunk, const repository::ChunkId& id, Bytes bytes) {
  const repository::ChunkId* const before = base_ ? base_->find(chunk) : nullptr;
  bool stored = false;
  if (before == nullptr || *before != id || std::ranges::binary_search(suspects_, chunk)) {
    TRY_ASSIGN(stored, repository_.store().put_chunk(id, bytes));
  }
  const MutexLock lock(mutex_);
  made_.chunks.push_back({chunk, id});
  if (stored) made_.new_bytes += repository::kChunkBytes;
  return {};
}

Result<Manifest> SnapshotBuilder::make_manifest(const Request& request, uint64_t size_bytes,
                                                const std::function<bool(uint32_t)>& has_changed) {
  const MutexLock lock(mutex_);
  Manifest out = std::move(made_);
  out.name = request.name;
  out.id = request.id;
  out.volume_name = request.volume_name;
  out.volume_id = request.volume_id;
  out.size_bytes = size_bytes;
  out.sector_bytes = request.sector_bytes;
  out.data_key = request.data_key;
  if (base_) {
    out.parent_id = base_->id;
    for (const repository::ManifestEntry& entry : base_->chunks) {
      if (!has_changed(entry.index)) out.chunks.push_back(entry);
    }
  }
  std::ranges::sort(out.chunks, {}, &repository::ManifestEntry::index);
  if (out.chunks.size() <= repository::kManifestChunksMax) return out;
  return Error(Code::kTooLarge, "the volume holds more data than one snapshot can name: 1 TiB");
}

}  // namespace strata::snapshot
