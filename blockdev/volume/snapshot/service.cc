// SnapshotService: start and stop, volume hooks, and creating, restoring and exporting snapshots.
#include "blockdev/volume/snapshot/service.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "blockdev/device/cipher/cipher_device.h"
#include "blockdev/volume/snapshot/slow_path.h"
#include "common/base/codec/text.h"
#include "common/base/log.h"
#include "common/base/parse.h"
#include "common/base/random.h"

namespace strata::snapshot {
namespace {

constexpr std::chrono::minutes kCollectorEndMax{1};

std::string making_lock(const std::string& volume_id) {
  return "snapshot-of/" + volume_id;
}

}  // namespace

class SnapshotService::Lease final : public device::ExportLease {
 public:
  // Takes over a count in exported_.
  Lease(SnapshotService& service, std::string name) : service_(service), name_(std::move(name)) {}
  ~Lease() override {
    const MutexLock lock(service_.mutex_);
    const auto found = service_.exported_.find(name_);
    if (--found->second != 0) return;
    service_.exported_.erase(found);
    service_.read_locks_.erase(name_);
  }
  Lease(const Lease&) = delete;
  Lease& operator=(const Lease&) = delete;

  [[nodiscard]] Status open(Repository& own) {
    TRY_ASSIGN(repository::Manifest manifest, own.store().manifest(name_));
    std::optional<crypto::Secret> key;
    if (manifest.data_key) {
      TRY_ASSIGN(key, open_data_key(service_.data_keys(), *manifest.data_key));
    }
    reading_ = service_.lock_to_read(name_);
    device_ = std::make_unique<SnapshotDevice>(std::move(manifest), own.fetcher());
    if (key) device_ = std::make_unique<cipher::CipherDevice>(std::move(device_), *key);
    return {};
  }
  [[nodiscard]] device::BlockDevice& device() noexcept override { return *device_; }

 private:
  SnapshotService& service_;
  const std::string name_;
  SharedLock reading_;
  std::unique_ptr<device::BlockDevice> device_;
};

SnapshotService::SnapshotService(Deps deps)
    : deps_(std::move(deps)),
      queue_(deps_.files, deps_.queue_path),
      hydrator_(deps_.catalog, open_, deps_.clock,
                [this](const HydrationInfo& volume) { hydrated(volume); }),
      collector_(
          queue_, deps_.clock,
          {.open = [this] { return open_repositories(); },
           .prepare = [this](const CollectQueue::Pass& pass) { return prepare_pass(pass); }}) {}

SnapshotService::~SnapshotService() {
  stop();
}

Status SnapshotService::start() {
  handle_peer_requests(true);
  for (const volume::VolumeInfo& volume : deps_.catalog.list()) {
    if (volume.in_cluster) continue;
    const auto tracking = VolumeState::read_tracking(deps_.files, volume.folder);
    // A damaged tracking file is reported when the volume is opened; its claim stays.
    if (!tracking.ok() || !tracking->origin) continue;
    resume_hydration(volume.id, volume.name, *tracking->origin);
  }
  // Stale claims only waste space, so a failure here does not prevent the start.
  CollectQueue::Pass own = queue_.pending(std::string(kOwnLocation));
  own.after_restart = true;
  const Result<Repository*> cleaned = prepare_pass(own);
  if (!cleaned.ok()) {
    log::warning("snapshot.claims_not_cleaned", {{"error", cleaned.error().to_string()}});
  }
  return {};
}

void SnapshotService::stop_retries() {
  const MutexLock lock(mutex_);
  stopping_ = true;
  for (const auto& [name, one] : repositories_) one->store().backend().stop();
}

void SnapshotService::stop() {
  stop_retries();
  jobs_.stop();
  handle_peer_requests(false);
  hydrator_.stop();
}

std::vector<worker::Job> SnapshotService::workers() {
  return {{&hydrator_, 0}, {&collector_, 0}};
}

void SnapshotService::resume_hydration(const std::string& volume_id, const std::string& volume,
                                       const SnapshotReference& origin) {
  queue_.begin_use(origin.location, volume_id);
  hydrator_.add({.volume_id = volume_id,
                 .volume = volume,
                 .snapshot = origin.name,
                 .snapshot_id = origin.id,
                 .location = origin.location});
}

std::string SnapshotService::random_id() {
  return codec::to_hex(SystemRandom().bytes(repository::kIdDigits / 2));
}

Result<Repository*> SnapshotService::repository(const std::string& location) {
  TRY(check_location(location));
  const MutexLock lock(mutex_);
  const auto found = repositories_.find(location);
  if (found != repositories_.end()) return found->second.get();
  if (repositories_.size() >= kRepositoriesMax) {
    return Error(Code::kTooLarge, fmt::format("more than {} different places for snapshots since "
                                              "the start; restart the server",
                                              kRepositoriesMax));
  }
  TRY_ASSIGN(auto made, deps_.make_backend(location));
  if (stopping_) made->stop();
  auto repository = std::make_unique<Repository>(location, std::move(made), deps_.server_id,
                                                 deps_.clock, held_claims_, started_);
  if (location == kOwnLocation && peers().shared()) repository->claims().share_with(peers());
  return repositories_.emplace(location, std::move(repository)).first->second.get();
}

Result<std::unique_ptr<device::BlockDevice>> SnapshotService::wrap(
    const volume::OpenVolume& volume, std::unique_ptr<device::BlockDevice> image) {
  TrackedDevice::Parts parts;
  parts.image = std::move(image);
  TRY_ASSIGN(parts.state, VolumeState::open(deps_.files, volume.folder, volume.id));
  if (const auto& origin = parts.state->tracking().origin; origin) {
    TRY_ASSIGN(Repository * from, repository(origin->location));
    parts.fetcher = &from->fetcher();
    TRY_ASSIGN(parts.reencryptor,
               Reencryptor::make(data_keys(), parts.state->origin()->data_key, volume.data_key));
    // The hydrator does not know the volume if its files were missing at the start.
    if (!hydrator_.find(volume.id)) resume_hydration(volume.id, volume.name, *origin);
  }
  parts.name = volume.name;
  parts.preserved_path = io::join_path(volume.folder, "preserved");
  parts.files = &deps_.files;
  parts.memory = deps_.memory;
  parts.on_close = [this, id = volume.id] { open_.remove(id); };
  // Left by a crash during a snapshot.
  (void)deps_.files.remove_file(parts.preserved_path);
  TRY_ASSIGN(auto device, TrackedDevice::open(std::move(parts)));
  open_.add(volume.id, *device);
  return std::unique_ptr<device::BlockDevice>(std::move(device));
}

Status SnapshotService::check_files(const volume::OpenVolume& volume) {
  return VolumeState::check(deps_.files, volume.folder, volume.id);
}

Result<bool> SnapshotService::repair_files(const volume::OpenVolume& volume) {
  return VolumeState::repair(deps_.files, volume.folder, volume.id);
}

void SnapshotService::release_holds(const std::string& volume_id) {
  hydrator_.release_holds(volume_id);
}

bool SnapshotService::is_snapshotting(const std::string& volume_id) {
  if (alone_.is_locked(making_lock(volume_id)).value()) return true;
  const Result<bool> locked = peers().is_locked(making_lock(volume_id));
  return !locked.ok() || *locked;
}

Result<uint64_t> SnapshotService::create(const std::string& volume, const std::string& name,
                                         const std::string& location, uint64_t rate,
                                         const SnapshotOptions& options) {
  TRY_ASSIGN(const volume::VolumeInfo info, deps_.catalog.show(volume));
  // Other programs may have changed an image of the user while the server was stopped.
  const bool untracked = info.device && info.device->is_image();
  if (untracked && !info.device->is_served() && info.size_bytes % volume::kVolumeBytesMin != 0) {
    return Error(Code::kUnsupported,
                 fmt::format("snapshots of an image in place need whole blocks of 4 KiB, and the "
                             "image of '{}' ends within one; take the snapshot of a copy that "
                             "`strata volume import` makes",
                             info.name));
  }
  TRY_ASSIGN(Repository * to, repository(location));
  Snapshotter::Request request{.volume_name = info.name,
                               .volume_id = info.id,
                               .name = name,
                               .id = options.id.empty() ? random_id() : options.id,
                               .rate = rate,
                               .common = options.common,
                               .data_key = info.data_key,
                               .full = options.full || untracked,
                               .lock = options.hooks.lock.get(),
                               .resumed = options.resumed,
                               .urgent = options.urgent,
                               .sector_bytes = info.provision.sector_bytes};
  if (name.empty()) {
    const auto seconds = std::chrono::floor<std::chrono::seconds>(deps_.clock.wall_now());
    request.name = fmt::format("{}-{}-{}", info.name, seconds.time_since_epoch().count(),
                               request.id.substr(0, 4));
  }
  TRY(repository::check_snapshot_name(request.name));
  // A local volume needs only a local lock, so a restart need not wait for the lock to expire.
  auto taken = (info.in_cluster ? peers() : alone_).lock(making_lock(info.id), {});
  if (!taken.ok()) {
    if (taken.error().reason != worker::kLockTaken) return taken.error();
    return Error(Code::kConflict,
                 fmt::format("a snapshot of '{}' is being made already; wait for it", info.name));
  }
  auto work = [this, request, to, making = SharedLock(std::move(*taken)),
               hooks = options.hooks](JobProgress& progress) mutable {
    queue_.begin_use(to->name(), request.id);
    auto made = make_snapshot(request, *to, progress);
    if (request.common) request.common->cancel();
    end_use(*to, request.id, !made.ok() && progress.instant.load());
    making.reset();
    hooks.end(made);
    return made;
  };
  return jobs_.begin(fmt::format("snapshot {} of {}", request.name, info.name), std::move(work));
}

Result<repository::Manifest> SnapshotService::snapshot_here(const Snapshotter::Request& request,
                                                            Repository& repository,
                                                            JobProgress& progress) {
  TRY_ASSIGN(const auto hold, deps_.catalog.hold(request.volume_name));
  TrackedDevice* const device = open_.find(request.volume_id);
  if (device == nullptr) {
    return Error(Code::kConflict, "the volume was replaced by another of its name; try again");
  }
  return Snapshotter(*device, repository, deps_.clock, progress).run(request);
}

Result<std::string> SnapshotService::make_snapshot(const Snapshotter::Request& request,
                                                   Repository& repository, JobProgress& progress) {
  const auto there = deps_.catalog.in_cluster(request.volume_name);
  TRY_ASSIGN(const repository::Manifest made,
             there.ok() ? snapshot_in_cluster(request, *there, repository, progress)
                        : snapshot_here(request, repository, progress));
  log::info("snapshot.created", {{"snapshot", made.name}, {"volume", made.volume_name}});
  return fmt::format("snapshot {} of {}: {} of data, {} of it new", made.name, made.volume_name,
                     format_size(made.chunks.size() * repository::kChunkBytes),
                     format_size(made.new_bytes));
}

Result<volume::VolumeInfo> SnapshotService::restore(const std::string& name,
                                                    const std::string& location,
                                                    const std::string& volume,
                                                    const RestoreOptions& options) {
  TRY(repository::check_snapshot_name(name));
  TRY(volume::check_volume_name(volume));
  TRY_ASSIGN(Repository * from, repository(location));
  RestoreOptions wanted = options;
  if (wanted.id.empty()) wanted.id = random_id();
  // An existing volume's claim must not be replaced, or removed if this restore fails.
  if (const auto there = deps_.catalog.find(wanted.id)) {
    return Error(Code::kAlreadyExists, fmt::format("there is a volume '{}' already", there->name));
  }
  // This temporary claim blocks the collector until the volume's own claim is stored.
  const std::string use = wanted.id + "-" + random_id();
  const std::string claim = from->claims().create_key(use);
  queue_.begin_use(location, use);
  const Status entered =
      from->claims().enter(claim, as_bytes(volume), Deadline::after(kCollectorEndMax));
  auto made = entered.ok() ? restore_claimed(name, *from, claim, volume, wanted) : entered.error();
  if (entered.ok()) (void)from->claims().leave(claim);
  end_use(*from, use, false);
  return made;
}

Result<volume::VolumeInfo> SnapshotService::restore_claimed(const std::string& name,
                                                            Repository& repository,
                                                            const std::string& create_claim,
                                                            const std::string& volume,
                                                            const RestoreOptions& wanted) {
  TRY_ASSIGN(const repository::Manifest manifest, repository.store().manifest(name));
  if (wanted.size_bytes != 0 && wanted.size_bytes < manifest.size_bytes) {
    return Error(Code::kInvalidArgument,
                 fmt::format("the snapshot is of {}, more than the {} that the volume is to have",
                             format_size(manifest.size_bytes), format_size(wanted.size_bytes)));
  }
  if (wanted.size_bytes > manifest.size_bytes) TRY(volume::check_volume_size(wanted.size_bytes));
  if (wanted.in_cluster) {
    return restore_in_cluster(manifest, repository, create_claim, volume, wanted);
  }
  const std::string& id = wanted.id;
  const std::string claim = repository.claims().volume_key(id);
  const Status claimed = repository.claims().renew(claim, repository::encode_manifest(manifest));
  const DataKey& data_key = wanted.data_key ? wanted.data_key : manifest.data_key;
  const bool reencrypted = data_key != manifest.data_key;
  volume::CreateOptions options{
      .id = id,
      .seeds = VolumeState::restored(id, manifest, repository.name(), reencrypted),
      .provision = wanted.provision_for(manifest),
      .data_key = data_key};
  const uint64_t size_bytes = std::max(manifest.size_bytes, wanted.size_bytes);
  auto made = claimed.ok() ? deps_.catalog.create(volume, size_bytes, options) : claimed.error();
  if (!made.ok()) {
    // A repeated request with the same id may have made the volume meanwhile.
    if (!deps_.catalog.find(id)) (void)repository.claims().leave(claim);
    return made;
  }
  queue_.begin_use(repository.name(), id);
  const uint64_t bytes = manifest.chunks.size() * repository::kChunkBytes;
  hydrator_.add({.volume_id = id,
                 .volume = made->name,
                 .snapshot = name,
                 .snapshot_id = manifest.id,
                 .location = repository.name(),
                 .absent_bytes = bytes,
                 .total_bytes = bytes});
  log::info("snapshot.restored", {{"snapshot", name}, {"volume", made->name}});
  return made;
}

Result<std::unique_ptr<device::ExportLease>> SnapshotService::lease(const std::string& name) {
  TRY_ASSIGN(Repository * own, repository(std::string(kOwnLocation)));
  {
    // Counted before the manifest is read, so that no delete passes in between.
    const MutexLock lock(mutex_);
    if (deleting_.contains(name)) {
      return Error(Code::kNotFound, fmt::format("the snapshot '{}' is being deleted", name));
    }
    ++exported_[name];
  }
  auto made = std::make_unique<Lease>(*this, name);
  TRY(made->open(*own));
  return std::unique_ptr<device::ExportLease>(std::move(made));
}

}  // namespace strata::snapshot
