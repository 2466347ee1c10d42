// Takes a cluster snapshot, copies its changes into a repository, and removes the old base.
#include "blockdev/volume/snapshot/cluster_snapshotter.h"

#include <algorithm>
#include <iterator>
#include <thread>

#include "blockdev/volume/snapshot/chunk_workers.h"
#include "common/base/log.h"
#include "common/base/zeros.h"

namespace strata::snapshot {
namespace {

using repository::Manifest;
using repository::ManifestEntry;

constexpr std::chrono::minutes kClusterCollectorWaitMax{10};
constexpr std::chrono::minutes kClusterReadyWaitMax{1};
constexpr std::chrono::milliseconds kClusterPollInterval{50};
// A dead server's cluster snapshots are removed at this age. Younger ones may be in use by a peer.
constexpr std::chrono::milliseconds kLeftoverAge = std::chrono::hours(24);

Error cancelled() {
  return Error(Code::kConflict, "the snapshot was cancelled");
}

// The name of the cluster snapshot for a manifest: "strata-ID-NAME".
std::string instant_name(const std::string& id, const std::string& name) {
  return std::string(volume::kOwnClusterSnapshot) + id + "-" + name;
}

}  // namespace

Result<std::optional<volume::ClusterSnapshot>> find_instant(volume::ClusterVolumes& cluster,
                                                            const volume::ClusterVolume& volume,
                                                            const std::string& id,
                                                            const std::string& name) {
  TRY_ASSIGN(const auto all, cluster.snapshots(volume));
  const auto found = std::ranges::find(all, instant_name(id, name), &volume::ClusterSnapshot::name);
  return found == all.end() ? std::nullopt : std::optional(*found);
}

std::vector<uint32_t> chunks_in(const std::vector<volume::ByteRange>& ranges) {
  std::vector<uint32_t> out;
  for (const volume::ByteRange& range : ranges) {
    if (range.length == 0) continue;
    const uint64_t last = (range.offset + range.length - 1) / repository::kChunkBytes;
    for (uint64_t chunk = range.offset / repository::kChunkBytes; chunk <= last; ++chunk) {
      if (out.empty() || out.back() < chunk) out.push_back(static_cast<uint32_t>(chunk));
    }
  }
  return out;
}

Result<Manifest> ClusterSnapshotter::run(const Snapshotter::Request& request) {
  TRY(repository::check_snapshot_name(request.name));
  const std::string claim = repository_.claims().create_key(request.id);
  TRY(repository_.claims().enter(
      claim, as_bytes(request.name), Deadline::after(kClusterCollectorWaitMax),
      std::chrono::milliseconds(200), [this] { return progress_.cancelled.load(); }));
  auto made = run_claimed(request, claim);
  const Status left = repository_.claims().leave(claim);
  if (!left.ok()) {
    log::warning("snapshot.claim_left", {{"claim", claim}, {"error", left.error().message}});
  }
  return made;
}

Result<std::optional<ClusterSnapshotter::Base>> ClusterSnapshotter::find_base(
    const std::string& instant) {
  TRY_ASSIGN(auto all, cluster_.snapshots(volume_));
  // Ignore later snapshots, which may have been completed before this one was resumed.
  all.erase(std::ranges::find(all, instant, &volume::ClusterSnapshot::name), all.end());
  const size_t prefix = volume::kOwnClusterSnapshot.size();
  for (auto one = all.rbegin(); one != all.rend(); ++one) {
    const bool own = one->name.starts_with(volume::kOwnClusterSnapshot) &&
                     one->name.size() > prefix + repository::kIdDigits + 1;
    if (!own) continue;
    auto manifest =
        repository_.store().manifest(one->name.substr(prefix + repository::kIdDigits + 1));
    // Skip it if its manifest was deleted, is in another repository, or only shares the name.
    if (!manifest.ok() || one->name != instant_name(manifest->id, manifest->name)) continue;
    if (manifest->data_key != volume_.metadata.data_key) continue;
    return std::optional<Base>(Base{one->name, std::move(manifest).value()});
  }
  return std::optional<Base>();
}

Result<Manifest> ClusterSnapshotter::run_claimed(const Snapshotter::Request& request,
                                                 const std::string& claim) {
  TRY_ASSIGN(const bool taken, repository_.store().has_manifest(request.name));
  if (taken) {
    return Error(Code::kAlreadyExists, "there is a snapshot '" + request.name + "' already");
  }
  const std::string instant = instant_name(request.id, request.name);
  TRY_ASSIGN(std::optional<Base> base, find_base(instant));
  if (base && !request.full) {
    const auto give_up = [this] { return progress_.cancelled.load(); };
    TRY_ASSIGN(base->suspects, repository_.store().suspect_chunks(base->manifest, give_up));
  }
  if (!request.resumed) {
    TRY(request.common ? take_together(instant, *request.common)
                       : cluster_.take_snapshot(volume_, instant));
  }
  progress_.instant.store(true);
  const std::optional<Base> none;
  auto made = copy(request, claim, instant, request.full ? none : base);
  if (made.ok()) remove_old(instant, base);
  if (made.ok() || is_handed_over_()) return made;
  if (const Status gone = cluster_.remove_snapshot(volume_, instant); !gone.ok()) {
    log::warning("snapshot.instant_left",
                 {{"volume", request.volume_name}, {"error", gone.error().message}});
  }
  return made;
}

// A write in any of the snapshots was submitted before all volumes were paused. So every write
// acknowledged before it is in them too.
Status ClusterSnapshotter::take_together(const std::string& instant, ConsistencyGroup& common) {
  // Waits for a dead server before the pause, not during it.
  TRY(pause_(false));
  Error late(Code::kTimeout, "the volumes could not be held still together; try again");
  if (!common.ready.arrive_and_wait(Deadline::after(kClusterReadyWaitMax))) return late;
  const Deadline end = Deadline::after(kClusterPauseMax);
  Status taken = pause_(true);
  if (taken.ok())
    taken = common.quiesced.arrive_and_wait(end) ? cluster_.take_snapshot(volume_, instant) : late;
  const bool in_time = !end.passed(std::chrono::steady_clock::now());
  // If this fails, the pause ends by itself.
  (void)pause_(false);
  if (!taken.ok() || in_time) return taken;
  (void)cluster_.remove_snapshot(volume_, instant);
  return late;
}

Result<Manifest> ClusterSnapshotter::copy(const Snapshotter::Request& request,
                                          const std::string& claim, const std::string& instant,
                                          const std::optional<Base>& base) {
  Manifest out;
  out.name = request.name;
  out.id = request.id;
  out.volume_name = request.volume_name;
  out.volume_id = request.volume_id;
  out.data_key = volume_.metadata.data_key;
  out.created_ms = clock_.wall_now().time_since_epoch().count();
  {
    const MutexLock lock(mutex_);
    bucket_.set_rate(request.rate, std::chrono::steady_clock::now());
  }
  TRY_ASSIGN(const auto ranges, cluster_.changes(volume_, base ? base->snapshot : "", instant));
  std::vector<uint32_t> changed;
  std::ranges::set_union(chunks_in(ranges), base ? base->suspects : std::vector<uint32_t>(),
                         std::back_inserter(changed));
  progress_.total_bytes.store(changed.size() * repository::kChunkBytes);
  TRY_ASSIGN(const auto disk, cluster_.open_snapshot(volume_, instant));
  out.size_bytes = disk->geometry().size_bytes;
  const std::function<Result<ChunkWork>()> make_work = [&]() -> Result<ChunkWork> {
    TRY_ASSIGN(auto opened, BlockingIo::open(*disk));
    const std::shared_ptr<BlockingIo> io = std::move(opened);
    return ChunkWork([&, io](size_t item, MutableBytes buffer) -> Status {
      TRY(pause_for_rate());
      TRY(io->read_chunk(changed[item], out.size_bytes, buffer));
      TRY(copy_chunk(changed[item], buffer, base));
      progress_.done_bytes.fetch_add(repository::kChunkBytes);
      return {};
    });
  };
  TRY(run_chunk_workers(changed.size(), make_work,
                        [&] { return repository_.claims().renew(claim, as_bytes(request.name)); }));
  const MutexLock lock(mutex_);
  out.new_bytes = new_bytes_;
  if (base) {
    out.parent_id = base->manifest.id;
    for (const ManifestEntry& entry : base->manifest.chunks) {
      if (!std::binary_search(changed.begin(), changed.end(), entry.index)) {
        entries_.push_back(entry);
      }
    }
  }
  out.chunks = std::move(entries_);
  std::sort(out.chunks.begin(), out.chunks.end(),
            [](const ManifestEntry& a, const ManifestEntry& b) { return a.index < b.index; });
  if (out.chunks.size() > repository::kManifestChunksMax) {
    return Error(Code::kTooLarge, "the volume holds more data than one snapshot can name: 1 TiB");
  }
  // A cluster snapshot that was removed meanwhile reads as zeroes.
  TRY_ASSIGN(const auto kept, find_instant(cluster_, volume_, request.id, request.name));
  if (!kept) return Error(Code::kIo, "its RBD snapshot was removed before it was complete");
  if (request.resumed) out.created_ms = kept->created_ms;
  TRY(worker::check_held(request.lock));
  TRY(repository_.store().put_manifest(out));
  return out;
}

Status ClusterSnapshotter::copy_chunk(uint32_t chunk, Bytes bytes,
                                      const std::optional<Base>& base) {
  if (is_zero(bytes)) return {};
  const repository::ChunkId id = repository::chunk_id(bytes);
  const repository::ChunkId* const before = base ? base->manifest.find(chunk) : nullptr;
  bool stored = false;
  if (before == nullptr || *before != id || std::ranges::binary_search(base->suspects, chunk)) {
    TRY_ASSIGN(stored, repository_.store().put_chunk(id, bytes));
  }
  const MutexLock lock(mutex_);
  entries_.push_back({chunk, id});
  if (stored) new_bytes_ += repository::kChunkBytes;
  return {};
}

// Charges the rate limit for the next chunk before it is read.
Status ClusterSnapshotter::pause_for_rate() {
  SteadyTime ready;
  {
    const MutexLock lock(mutex_);
    ready = bucket_.ready();
    bucket_.take(repository::kChunkBytes, std::chrono::steady_clock::now());
  }
  for (;;) {
    if (progress_.cancelled.load()) return cancelled();
    const SteadyTime now = std::chrono::steady_clock::now();
    if (now >= ready) return {};
    std::this_thread::sleep_for(std::min<Duration>(kClusterPollInterval, ready - now));
  }
}

// Each cluster snapshot retains overwritten data, and only one is needed as the base.
void ClusterSnapshotter::remove_old(const std::string& instant, const std::optional<Base>& base) {
  const auto all = cluster_.snapshots(volume_);
  if (!all.ok()) return;
  const int64_t now = clock_.wall_now().time_since_epoch().count();
  for (const volume::ClusterSnapshot& one : *all) {
    if (!one.name.starts_with(volume::kOwnClusterSnapshot) || one.name == instant) continue;
    const bool left = now - one.created_ms > kLeftoverAge.count();
    if (!left && (!base || one.name != base->snapshot)) continue;
    const Status gone = cluster_.remove_snapshot(volume_, one.name);
    if (!gone.ok()) {
      log::warning("snapshot.instant_left",
                   {{"volume", volume_.metadata.name}, {"error", gone.error().message}});
    }
  }
}

}  // namespace strata::snapshot
