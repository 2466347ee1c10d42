// Catalog: grants leases, enforces the single writer, and builds each volume's device stack.
#include <fmt/format.h>

#include "blockdev/device/guard/in_use.h"
#include "blockdev/volume/catalog_state.h"
#include "blockdev/volume/export_name.h"
#include "common/base/log.h"

namespace strata::volume {
namespace {

std::string attachment_of(std::string_view token) {
  return fmt::format("the attachment {}", short_token(token));
}

}  // namespace

// Several leases may hold one volume, which NBD's multi-connection needs. The device keeps them
// coherent.
class Catalog::Impl::Lease final : public device::ExportLease {
 public:
  Lease(Impl& catalog, std::shared_ptr<Entry> entry, Use use, std::string_view attachment,
        bool must_write)
      : catalog_(catalog),
        entry_(std::move(entry)),
        use_(use),
        known_as_(entry_->metadata.name),
        attachment_(attachment),
        must_write_(must_write) {}
  ~Lease() override {
    std::unique_ptr<OpenDevice> last;
    {
      const MutexLock lock(entry_->device_mutex);
      // A peer may write next, and a later power cut must not put old bytes over its data.
      if (writes_ && --entry_->device_writers == 0) {
        entry_->cache->write_back();
        entry_->device->cluster->end_writing();
      }
      if (opened_ && --entry_->device_users == 0) {
        // A failed flush is remembered; the next examination finds an image that is gone.
        (void)catalog_.check_open_image(*entry_);
        last = std::move(entry_->device);
        entry_->last_meter = last->stack->meter();
        if (catalog_.metadata_of(*entry_).device) entry_->cache->write_back();
      }
      last.reset();
    }
    catalog_.release(*entry_, use_, attachment_);
  }
  Lease(const Lease&) = delete;
  Lease& operator=(const Lease&) = delete;

  [[nodiscard]] Status open() {
    if (!catalog_.check_usable(*entry_).ok()) catalog_.examine(*entry_, Depth::kAll);
    // The user may have put another file in the image's place, which must be locked first.
    const auto disk = catalog_.metadata_of(*entry_).device;
    if (disk && disk->is_image()) catalog_.examine(*entry_, Depth::kFiles);
    TRY(catalog_.wait_for_earlier_writer(*entry_));
    const Status opened = use_device();
    if (!opened.ok()) return catalog_.record_open_failure(*entry_, opened.error());
    const MutexLock tables(catalog_.mutex);
    entry_->open_problem.clear();
    return {};
  }
  [[nodiscard]] std::string_view name() const noexcept override { return known_as_; }
  [[nodiscard]] device::BlockDevice& device() noexcept override {
    OpenDevice& open = entry_->leased_device();
    if (use_ == Use::kHold) return *open.disk;
    if (use_ == Use::kRead) return *open.read_only;
    return *open.stack;
  }

 private:
  [[nodiscard]] Status use_device() {
    const MutexLock lock(entry_->device_mutex);
    // A volume that failed while it is open can still be read, so that its data can be saved.
    if (entry_->device == nullptr || use_ == Use::kWrite) TRY(catalog_.check_usable(*entry_));
    if (entry_->device == nullptr) {
      TRY_ASSIGN(entry_->device, catalog_.open_device(*entry_));
    }
    ++entry_->device_users;
    opened_ = true;
    return entry_->in_cluster ? open_in_cluster() : Status();
  }

  // Excludes writers on all other servers. A second host gets the volume read-only, as with a local
  // volume.
  [[nodiscard]] Status open_in_cluster() REQUIRES(entry_->device_mutex) {
    ClusterDisk& disk = *entry_->device->cluster;
    if (disk.lost()) {
      return Error(Code::kConflict, kInUseReason,
                   fmt::format("the volume '{}' was taken over by another gateway while clients of "
                               "this one used it; they must disconnect first",
                               known_as_));
    }
    if (use_ != Use::kWrite && !must_write_) return {};
    Status alone = must_write_ ? disk.begin_writing() : disk.begin_writing_lazily();
    if (!alone.ok() && (alone.error().code != Code::kConflict || must_write_)) return alone;
    if (!alone.ok()) {
      log::warning("volume.read_only_lease",
                   {{"volume", known_as_}, {"reason", alone.error().message}});
      const MutexLock tables(catalog_.mutex);
      --entry_->writers;
      use_ = Use::kRead;
      return {};
    }
    ++entry_->device_writers;
    writes_ = true;
    return {};
  }

  Impl& catalog_;
  const std::shared_ptr<Entry> entry_;
  Use use_;
  const std::string known_as_;    // a volume with leases is not renamed
  const std::string attachment_;  // its short token; empty: none
  const bool must_write_;         // no fallback to read-only
  bool opened_ = false;
  bool writes_ = false;  // counts in device_writers
};

Result<std::unique_ptr<device::FileDevice>> Catalog::Impl::open_image(const Metadata& metadata) {
  if (metadata.device && metadata.device->is_image()) {
    const DeviceReference& image = *metadata.device;
    const guard::Use use = image.read_only() ? guard::Use::kCopy : guard::Use::kWrite;
    TRY(guard::check_not_mounted(image.path, use));
    TRY_ASSIGN(auto file,
               files.open(image.path, {.write = !image.read_only(), .direct = options.direct}));
    return device::FileDevice::open(std::move(file), image.path, metadata.size_bytes);
  }
  if (metadata.device) {
    const std::string& path = metadata.device->path;
    TRY_ASSIGN(ClaimedDevice claimed, devices.claim(path, options.direct));
    TRY(check_same_device(*metadata.device, metadata.size_bytes, claimed.found));
    return device::FileDevice::open(std::move(claimed.file), path, metadata.size_bytes);
  }
  const std::string path = folder.image_path(metadata.name);
  TRY_ASSIGN(auto file, files.open(path, {.write = true, .direct = options.direct}));
  TRY_ASSIGN(auto image, device::FileDevice::open(std::move(file), path, UINT64_MAX, space.get()));
  if (image->geometry().size_bytes != metadata.size_bytes) {
    return Error(Code::kCorrupt, "volume_image",
                 fmt::format("{} is {} bytes long and should be {}; restore the image", path,
                             image->geometry().size_bytes, metadata.size_bytes));
  }
  return image;
}

Status Catalog::Impl::open_disk(Entry& entry, const Metadata& metadata, OpenDevice& open) {
  std::unique_ptr<device::BlockDevice> image;
  if (metadata.device && metadata.device->is_served()) {
    TRY_ASSIGN(image, open_served_disk(entry, metadata, open));
  } else {
    TRY_ASSIGN(auto file, open_image(metadata));
    open.image = file.get();
    image = std::move(file);
  }
  if (hooks == nullptr) {
    open.disk = std::move(image);
    return {};
  }
  TRY_ASSIGN(open.disk, hooks->wrap(for_hooks(metadata), std::move(image)));
  return {};
}

Result<std::unique_ptr<OpenDevice>> Catalog::Impl::open_device(Entry& entry) {
  const Metadata metadata = sync_layers(entry);
  ClusterVolume there;
  {
    const MutexLock tables(mutex);
    there = entry.cluster;
  }
  auto open = std::make_unique<OpenDevice>();
  if (entry.in_cluster) {
    TRY_ASSIGN(auto disk, cluster->open(there));
    open->cluster = disk.get();
    open->disk = std::move(disk);
  } else {
    TRY(open_disk(entry, metadata, *open));
  }
  open->disk = entry.tracker.over(std::move(open->disk), refuses);
  open->stored = open->disk.get();
  TRY(unlock(metadata, *open));
  // Seed with the volume's id, so that its delays are the same in each run.
  uint64_t seed = 0;
  for (const char digit : metadata.id) seed = seed * 31 + static_cast<unsigned char>(digit);
  open->stack = std::make_unique<layers::LayerStack>(
      *open->disk, time, options.registry, metadata.name, seed, entry.cache,
      alignment_for(metadata.provision.sector_bytes));
  open->stack->set(stack_settings(metadata.provision, metadata.size_bytes), entry.layers_since);
  if (entry.paused_until > time.now()) open->stack->pause(entry.paused_until - time.now());
  open->read_only = std::make_unique<layers::ReadOnlyDevice>(*open->stack);
  return open;
}

void Catalog::Impl::release(Entry& entry, Use use, const std::string& attachment) {
  const MutexLock lock(mutex);
  if (!attachment.empty()) entry.attachments.extract(attachment);
  if (use == Use::kWrite) --entry.writers;
  --(use == Use::kHold ? entry.holds : entry.clients);
}

Result<Catalog::Impl::Use> Catalog::Impl::decide(const Entry& entry, const LeaseRequest& request,
                                                 bool read_only, std::string_view token) const {
  if (request.hold) return Use::kHold;
  const auto& disk = entry.metadata.device;
  if (read_only || (disk && disk->read_only())) return Use::kRead;
  const std::string who = token.empty() ? std::string(request.client) : attachment_of(token);
  if (entry.writers == 0 || entry.writer == who) return Use::kWrite;
  if (token.empty()) {
    log::warning(
        "volume.read_only_lease",
        {{"volume", entry.metadata.name}, {"client", request.client}, {"writer", entry.writer}});
    return Use::kRead;
  }
  return Error(Code::kConflict, kInUseReason,
               fmt::format("the volume '{}' is in use for writing by {}; disconnect it, or attach "
                           "read-only",
                           entry.metadata.name, entry.writer));
}

Result<std::unique_ptr<device::ExportLease>> Catalog::Impl::take(std::string_view name,
                                                                 const LeaseRequest& request) {
  const auto asked = parse_export_name(name);
  if (!asked) {
    return Error(Code::kNotFound,
                 "there is no such export; besides NAME there are NAME:ro, NAME:exclusive and "
                 "what `strata volume attach` uses");
  }
  std::unique_ptr<Lease> lease;
  {
    const MutexLock lock(mutex);
    std::string_view volume = asked->volume;
    if (volume.empty() && volumes.size() == 1) volume = volumes.begin()->first;
    TRY_ASSIGN(const auto entry, get(volume));
    if (entry->changing) {
      return Error(Code::kNotFound, fmt::format("the volume '{}' is being removed or renamed",
                                                entry->metadata.name));
    }
    TRY_ASSIGN(const Use use, decide(*entry, request, asked->read_only, asked->token));
    if (use == Use::kWrite && entry->writers++ == 0) {
      entry->writer =
          asked->token.empty() ? std::string(request.client) : attachment_of(asked->token);
    }
    ++(use == Use::kHold ? entry->holds : entry->clients);
    const std::string attachment(short_token(asked->token));
    if (!attachment.empty()) entry->attachments.insert(attachment);
    lease = std::make_unique<Lease>(*this, entry, use, attachment,
                                    request.writes || (use == Use::kWrite && !attachment.empty()));
  }
  TRY(lease->open());
  return std::unique_ptr<device::ExportLease>(std::move(lease));
}

Result<std::unique_ptr<device::ExportLease>> Catalog::lease_for(std::string_view name,
                                                                std::string_view client) {
  return impl_->take(name, {.client = client});
}

bool Catalog::may_wait(std::string_view name) const {
  const auto asked = parse_export_name(name);
  if (!asked) return false;
  UniqueLock lock(impl_->mutex);
  const bool only = asked->volume.empty() && impl_->volumes.size() == 1;
  const auto entry = only ? impl_->volumes.begin()->second : impl_->find(asked->volume);
  lock.unlock();
  if (entry == nullptr) return false;
  if (const auto disk = impl_->metadata_of(*entry).device; disk && disk->is_served()) {
    const auto image = impl_->served_of(*entry);
    return image == nullptr || !image->ready();
  }
  return entry->in_cluster || impl_->has_earlier_writer(*entry);
}

Result<std::unique_ptr<device::ExportLease>> Catalog::hold(std::string_view name) {
  return impl_->take(name, {.client = "the server", .hold = true});
}

std::vector<std::string> Catalog::attachments(std::string_view name) const {
  const MutexLock lock(impl_->mutex);
  const auto entry = impl_->find(name);
  if (entry == nullptr) return {};
  return {entry->attachments.begin(), entry->attachments.end()};
}

Result<PowerCutLease> Catalog::hold_for_power_cut(std::string_view name) {
  TRY(check_volume_name(name));
  PowerCutLease out;
  TRY_ASSIGN(out.lease, impl_->take(name, {.client = "the server", .hold = true, .writes = true}));
  TRY_ASSIGN(const auto entry, impl_->get_usable(name));
  const MutexLock opened(entry->device_mutex);
  out.cache = entry->cache;
  if (layers::cache_bytes(entry->layers) != 0) return out;
  return Error(Code::kInvalidArgument,
               fmt::format("the volume '{0}' has no write cache that a power cut could empty; give "
                           "it one before the writes: strata volume set {0} --layer volatile-cache",
                           name));
}

Metadata Catalog::Impl::sync_layers(Entry& entry) {
  Metadata now = metadata_of(entry);
  if (entry.cache == nullptr) entry.cache = std::make_shared<layers::VolatileCache>(options.memory);
  if (entry.layers_since && entry.layers == now.provision.layers) return now;
  entry.layers = now.provision.layers;
  entry.layers_since = time.now();
  entry.cache->resize(layers::cache_bytes(entry.layers));
  return now;
}

void Catalog::Impl::apply_limits(Entry& entry, bool restart) {
  const MutexLock opened(entry.device_mutex);
  if (restart) entry.layers_since.reset();
  const Metadata now = sync_layers(entry);
  if (entry.device == nullptr) return;
  entry.device->stack->set(stack_settings(now.provision, now.size_bytes), entry.layers_since);
}

void Catalog::pause(std::string_view name, Duration time) {
  const auto found = impl_->look_up(name);
  if (!found.ok()) return;
  Entry& entry = **found;
  const MutexLock opened(entry.device_mutex);
  entry.paused_until = impl_->time.now() + time;
  if (entry.device != nullptr) entry.device->stack->pause(time);
}

void Catalog::release_layers() {
  for (const auto& entry : impl_->entries()) {
    const MutexLock opened(entry->device_mutex);
    if (entry->device != nullptr) entry->device->stack->release();
  }
}

}  // namespace strata::volume
