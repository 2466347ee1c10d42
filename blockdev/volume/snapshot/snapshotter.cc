// Snapshotter: finds the base, runs the copier threads and builds the manifest.
#include "blockdev/volume/snapshot/snapshotter.h"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <thread>

#include "blockdev/volume/snapshot/chunk_workers.h"
#include "common/base/check.h"
#include "common/base/log.h"
#include "common/base/thread.h"
#include "common/base/zeros.h"

namespace strata::snapshot {
namespace {

using repository::Manifest;
using repository::ManifestEntry;

constexpr std::chrono::minutes kCollectorWaitMax{10};
constexpr std::chrono::minutes kReadyWaitMax{1};
// Polling interval for cancellation and the rate limit.
constexpr std::chrono::milliseconds kCancelPollInterval{50};
// How long the clients of an active volume are measured before the instant.
constexpr std::chrono::milliseconds kWatch{100};
// Concurrent copiers. Chunks that are stored together share disk flushes.
constexpr size_t kCopiers = 16;
// Without an idle core, a copier gets about a tenth of the CPU share of a client's thread. Niceness
// does not affect the backend or the disk, hence the pauses.
constexpr int kCopierNice = 10;

}  // namespace

Result<Manifest> Snapshotter::run(const Request& request) {
  TRY(repository::check_snapshot_name(request.name));
  const std::string claim = repository_.claims().create_key(request.id);
  TRY(repository_.claims().enter(claim, as_bytes(request.name), Deadline::after(kCollectorWaitMax),
                                 std::chrono::milliseconds(200),
                                 [this] { return progress_.cancelled.load(); }));
  auto made = run_claimed(request, claim);
  const Status left = repository_.claims().leave(claim);
  if (!left.ok()) {
    log::warning("snapshot.claim_left", {{"claim", claim}, {"error", left.error().message}});
  }
  return made;
}

std::optional<Manifest> Snapshotter::find_base(const DataKey& data_key) {
  const Tracking tracking = device_.slow_path().tracking();
  if (!tracking.base || tracking.changes.empty() || tracking.base->location != repository_.name()) {
    return std::nullopt;
  }
  auto manifest = repository_.store().manifest(tracking.base->name);
  // If the base was deleted, or replaced under the same name, everything is read. Chunks that are
  // already in the repository are not stored again.
  if (!manifest.ok() || manifest->id != tracking.base->id) return std::nullopt;
  if (manifest->data_key != data_key) return std::nullopt;
  return std::move(manifest).value();
}

Result<Manifest> Snapshotter::run_claimed(const Request& request, const std::string& claim) {
  const ClientActivity before = device_.use();
  TRY_ASSIGN(const bool taken, repository_.store().has_manifest(request.name));
  if (taken) {
    return Error(Code::kAlreadyExists, "there is a snapshot '" + request.name + "' already");
  }
  const std::optional<Manifest> found = request.full ? std::nullopt : find_base(request.data_key);
  const Manifest* base = found ? &*found : nullptr;
  SlowPath& volume = device_.slow_path();
  if (base != nullptr) {
    const auto give_up = [this] { return progress_.cancelled.load(); };
    TRY_ASSIGN(suspects_, repository_.store().suspect_chunks(*base, give_up));
    TRY(volume.mark_changed(suspects_));
  }
  if (const Status present = make_present(base == nullptr); !present.ok()) {
    return present.error().with_context("cannot fetch the rest of the restored volume");
  }
  std::optional<CopierThrottle> throttle;
  if (!request.urgent) throttle.emplace(measure_clients(before), [this] { return device_.use(); });
  if (request.common && !request.common->ready.arrive_and_wait(Deadline::after(kReadyWaitMax))) {
    return Error(Code::kTimeout, "another of the volumes is not ready for a snapshot; try again");
  }
  TRY(volume.begin_snapshot(base == nullptr, request.common.get()));
  progress_.instant.store(true);
  const int64_t created_ms = clock_.wall_now().time_since_epoch().count();
  {
    const MutexLock lock(mutex_);
    bucket_.set_rate(request.rate, std::chrono::steady_clock::now());
  }
  Status done = skip_zeroes();
  progress_.total_bytes.store(volume.copies().total() * repository::kChunkBytes);
  if (done.ok()) done = copy(base, request, claim, throttle ? &*throttle : nullptr);
  if (done.ok()) done = flush_image();
  Manifest manifest;
  if (done.ok()) {
    manifest = make_manifest(request, base, created_ms);
    if (manifest.chunks.size() > repository::kManifestChunksMax) {
      done = Error(Code::kTooLarge, "the volume holds more data than one snapshot can name: 1 TiB");
    }
  }
  if (done.ok()) done = worker::check_held(request.lock);
  if (done.ok()) done = repository_.store().put_manifest(manifest);
  if (done.ok()) {
    const Status based = volume.finish_snapshot({manifest.id, manifest.name, repository_.name()});
    if (based.ok()) return manifest;
    log::warning("snapshot.base_not_kept",
                 {{"volume", request.volume_name}, {"error", based.error().message}});
  }
  const Status abandoned = volume.abandon_snapshot();
  if (!abandoned.ok()) {
    log::error("snapshot.abandon_failed",
               {{"volume", request.volume_name}, {"error", abandoned.error().message}});
  }
  if (!done.ok()) return done.error();
  return manifest;
}

// Fetches the chunks to be copied into the image. No absent chunk is marked as changed later.
Status Snapshotter::make_present(bool whole) {
  SlowPath& volume = device_.slow_path();
  if (!device_.hydrating()) return {};
  if (!whole) {
    for (const uint64_t chunk : volume.absent_and_marked()) {
      if (progress_.cancelled.load()) return Error(Code::kConflict, "cancelled");
      TRY(volume.ensure_present({chunk, chunk + 1}));
    }
    return {};
  }
  for (auto chunk = volume.next_absent(0); chunk; chunk = volume.next_absent(*chunk)) {
    if (progress_.cancelled.load()) return Error(Code::kConflict, "cancelled");
    TRY(volume.ensure_present({*chunk, std::min(*chunk + 8, Bitmap::kBits)}));
  }
  return {};
}

Pacer Snapshotter::measure_clients(const ClientActivity& before) {
  const ClientActivity from = device_.use();
  if (from.writing || from.requests != before.requests) std::this_thread::sleep_for(kWatch);
  return {from, device_.use()};
}

Status Snapshotter::skip_zeroes() {
  TRY_ASSIGN(const auto image, BlockingIo::open(device_.image()));
  std::optional<uint64_t> at = 0;
  while (at) {
    if (progress_.cancelled.load()) return Error(Code::kConflict, "the snapshot was cancelled");
    at = device_.slow_path().copies().skip_zeroes(*at, *image);
  }
  return {};
}

Status Snapshotter::copy(const Manifest* base, const Request& request, const std::string& claim,
                         CopierThrottle* throttle) {
  CopySet& copies = device_.slow_path().copies();
  const auto make_work = [&]() -> Result<ChunkWork> {
    std::shared_ptr<CopierThrottle::Copier> copier;
    if (throttle != nullptr) {
      copier = std::make_shared<CopierThrottle::Copier>(*throttle);
      // On Linux niceness is per thread. If this fails, the copier runs at normal priority.
      (void)setpriority(PRIO_PROCESS, static_cast<id_t>(gettid()), kCopierNice);
    }
    TRY_ASSIGN(const std::shared_ptr<BlockingIo> image, BlockingIo::open(device_.image()));
    return ChunkWork([this, base, image, copier](size_t, MutableBytes buffer) {
      return copy_chunk(base, *image, copier.get(), buffer);
    });
  };
  // The keep-ahead thread is optional: without it each write keeps its own old data. Unthrottled
  // copiers do not need it, since they reach the written chunks about as soon.
  Result<std::thread> keeper = std::thread();
  if (throttle != nullptr)
    keeper = start_thread("keeping for a snapshot", [this] { keep_ahead(); });
  const auto renew = [&] { return repository_.claims().renew(claim, as_bytes(request.name)); };
  Status copied = run_chunk_workers(copies.total(), make_work, renew, kCopiers);
  copies.end_keeping_ahead();
  if (keeper.ok() && keeper->joinable()) keeper->join();
  copies.empty_scratch();
  return copied;
}

// Copied data may be only in the disk's volatile cache. After a power loss it would be in the
// snapshot but not in the volume, with no record of the difference.
Status Snapshotter::flush_image() {
  TRY_ASSIGN(const auto image, BlockingIo::open(device_.image()));
  return image->flush();
}

void Snapshotter::keep_ahead() {
  const auto image = BlockingIo::open(device_.image());
  if (image.ok()) device_.slow_path().copies().keep_ahead(**image);
}

Status Snapshotter::copy_chunk(const Manifest* base, BlockingIo& image,
                               CopierThrottle::Copier* copier, MutableBytes buffer) {
  TRY(pause_for_rate());
  TRY_ASSIGN(const auto chunk, device_.slow_path().copies().next(image, buffer));
  CHECK(chunk.has_value(), "a snapshot has as many chunks to copy as were counted");
  std::optional<repository::ChunkId> id;
  if (!is_zero(buffer)) id = repository::chunk_id(buffer);
  if (copier != nullptr) copier->pass();
  const repository::ChunkId* before = base == nullptr ? nullptr : base->find(*chunk);
  bool stored = false;
  if (id &&
      (before == nullptr || *before != *id || std::ranges::binary_search(suspects_, *chunk))) {
    TRY_ASSIGN(stored, repository_.store().put_chunk(*id, buffer));
  }
  progress_.done_bytes.fetch_add(repository::kChunkBytes);
  const MutexLock lock(mutex_);
  if (id) entries_.push_back({static_cast<uint32_t>(*chunk), *id});
  if (stored) new_bytes_ += repository::kChunkBytes;
  return {};
}

// Charges the rate limit for the next chunk before it is read.
Status Snapshotter::pause_for_rate() {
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

Manifest Snapshotter::make_manifest(const Request& request, const Manifest* base,
                                    int64_t created_ms) {
  const MutexLock lock(mutex_);
  Manifest out;
  out.name = request.name;
  out.id = request.id;
  out.volume_name = request.volume_name;
  out.volume_id = request.volume_id;
  out.size_bytes = device_.slow_path().copies().size_bytes();
  out.created_ms = created_ms;
  out.data_key = request.data_key;
  out.new_bytes = new_bytes_;
  if (base != nullptr) {
    out.parent_id = base->id;
    const Bitmap* frozen = device_.slow_path().frozen();
    for (const ManifestEntry& entry : base->chunks) {
      if (!frozen->test(entry.index)) entries_.push_back(entry);
    }
  }
  out.chunks = std::move(entries_);
  std::sort(out.chunks.begin(), out.chunks.end(),
            [](const ManifestEntry& a, const ManifestEntry& b) { return a.index < b.index; });
  return out;
}

}  // namespace strata::snapshot
