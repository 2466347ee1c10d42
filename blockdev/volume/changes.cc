// Catalog: create, remove, resize, rename and set. Each change is durable before it returns.
#include <fmt/format.h>

#include <filesystem>

#include "blockdev/device/file/writer_lock.h"
#include "blockdev/volume/catalog_state.h"
#include "common/base/codec/text.h"
#include "common/base/log.h"

namespace strata::volume {
namespace {

// How long a change waits for a migration that is reading the volume.
constexpr std::chrono::seconds kMigrationReadTimeout{10};

Error name_taken(std::string_view name) {
  return Error(Code::kAlreadyExists, fmt::format("the volume '{}' exists already", name));
}

Error only_grows(std::string_view name, uint64_t now) {
  return Error(Code::kInvalidArgument, "volume_size",
               fmt::format("the volume '{}' has {} bytes; a volume can only grow, for what is cut "
                           "off would be lost. Copy it to a smaller one",
                           name, now));
}

// A copy of an image or a snapshot may end at any sector, as its original does: a GPT keeps its
// backup in the last one.
Status check_new_size(uint64_t size_bytes, const CreateOptions& options) {
  const bool is_copy = !options.image.empty() || !options.seeds.empty() || options.fill;
  return is_copy && check_image_size(size_bytes).ok() ? Status() : check_volume_size(size_bytes);
}

}  // namespace

Result<VolumeInfo> Catalog::create(std::string_view name, uint64_t size_bytes,
                                   const CreateOptions& options) {
  TRY_ASSIGN(const auto turn, impl_->begin_change());
  TRY(check_volume_name(name));
  TRY(check_provision(options.provision));
  if (!options.device) TRY(check_new_size(size_bytes, options));
  TRY(check_sectors(options.provision.sector_bytes, size_bytes));
  CHECK(options.id.empty() || is_volume_id(options.id), "not the id of a volume");
  CHECK(options.image.empty() || !options.device, "a device needs no image");
  if (!options.image.empty() && (!options.image.starts_with(kIncomingImage) ||
                                 options.image.find('/') != std::string::npos)) {
    return Error(Code::kInvalidArgument, "an incoming image has another name");
  }
  Metadata metadata{.name = std::string(name),
                    .id = options.id,
                    .size_bytes = size_bytes,
                    .created_ms = impl_->clock.wall_now().time_since_epoch().count(),
                    .provision = options.provision,
                    .data_key = options.data_key};
  if (options.data_key) {
    TRY(impl_->check_name_free(name));
    TRY(impl_->prepare_encrypted(metadata, options));
  }
  if (options.in_cluster) return impl_->add_to_cluster(std::move(metadata), options);
  const MutexLock change(impl_->change);
  if (!options.device) return impl_->add(std::move(metadata), options);
  if (size_bytes != 0) {
    return Error(Code::kInvalidArgument, "volume_size",
                 "a volume on a device or an image file is as large as that; give no size");
  }
  return options.device->kind == DiskKind::kDevice
             ? impl_->add_on_device(std::move(metadata), options)
             : impl_->add_on_image(std::move(metadata), options);
}

Status Catalog::put_back(const Metadata& metadata, const std::string& image,
                         const std::vector<SeedFile>& seeds) {
  CHECK(!metadata.device && image.starts_with(kIncomingImage), "it needs an image of its own");
  TRY_ASSIGN(const auto turn, impl_->begin_change());
  const MutexLock change(impl_->change);
  TRY(impl_->add(metadata, {.seeds = seeds, .image = image}));
  return {};
}

Status Catalog::check_capacity() const {
  return impl_->check_capacity();
}

Status Catalog::Impl::check_capacity() const {
  const MutexLock lock(mutex);
  if (volumes.size() < kVolumesMax) return {};
  return Error(
      Code::kTooLarge,
      fmt::format("there are {} volumes, as many as there can be; delete one first", kVolumesMax));
}

Status Catalog::Impl::check_name_free(std::string_view name) const {
  const MutexLock lock(mutex);
  return find(name) == nullptr ? Status() : name_taken(name);
}

Result<VolumeInfo> Catalog::Impl::add(Metadata metadata, const CreateOptions& wanted,
                                      std::unique_ptr<ImageLock> image_lock,
                                      std::shared_ptr<ServedImage> served) {
  TRY(check_name_free(metadata.name));
  TRY(check_capacity());
  // The size of an image in place is known only now.
  TRY(check_sectors(metadata.provision.sector_bytes, metadata.size_bytes));
  if (is_of_other_store(metadata.name)) {
    return Error(Code::kConflict,
                 fmt::format("{} holds a volume of that name from before a move: remove that "
                             "folder, or take another name",
                             folder.path(metadata.name)));
  }
  if (metadata.id.empty()) metadata.id = codec::to_hex(random.bytes(kIdBytes / 2));
  TRY(folder.create(metadata, wanted.seeds, wanted.image));
  known_volumes.keep(metadata);
  const auto made = std::make_shared<Entry>(metadata);
  {
    const MutexLock alone(made->files_mutex);
    made->image_lock = std::move(image_lock);
    const MutexLock lock(mutex);
    made->served = std::move(served);
    insert(made);
  }
  log::info("volume.created", {{"volume", metadata.name},
                               {"size", metadata.size_bytes},
                               {"device", metadata.device ? metadata.device->path : "none"}});
  return describe(*made);
}

// The claim is held until the volume is there, so nobody mounts the device meanwhile.
Result<VolumeInfo> Catalog::Impl::add_on_device(Metadata metadata, const CreateOptions& wanted) {
  const DeviceSpec& spec = *wanted.device;
  TRY_ASSIGN(const ClaimedDevice claimed, devices.claim(spec.path, true));
  TRY(check_device_free(claimed.found.identity));
  metadata.device = DeviceReference{spec.path, claimed.found.identity};
  metadata.size_bytes = round_down(claimed.found.size_bytes, kVolumeBytesMin);
  TRY(check_volume_size(metadata.size_bytes));
  if (!spec.adopt) TRY(check_device_blank(*claimed.file, metadata.size_bytes, spec.path));
  return add(std::move(metadata), wanted);
}

Result<VolumeInfo> Catalog::Impl::add_on_image(Metadata metadata, const CreateOptions& wanted) {
  const DeviceSpec& spec = *wanted.device;
  const DeviceReference image{spec.path, "", spec.kind, spec.format, spec.named_files};
  TRY(check_image_path(image.path));
  TRY(check_image_format(image));
  TRY(check_name_free(metadata.name));
  // Refuse the catalogue's own images by path: they have no ImageLock.
  std::error_code unknown;
  const std::string own = std::filesystem::weakly_canonical(folder.root(), unknown).string();
  if (std::filesystem::weakly_canonical(image.path, unknown).string().starts_with(own + "/")) {
    return Error(Code::kConflict, "volume_image", image.path + " belongs to a volume already");
  }
  TRY_ASSIGN(const FoundDevice found, probe_disk(devices, image));
  metadata.device = image;
  if (image.is_served()) return add_on_served(std::move(metadata), wanted);
  if (const Status fits = check_image_size(found.size_bytes); !fits.ok()) {
    return fits.error().with_context(image.path);
  }
  TRY_ASSIGN(std::unique_ptr<ImageLock> lock, ImageLock::take(image));
  // Another server's own image has no ImageLock. A volume that exists waits for this lock instead.
  if (device::has_writer_lock(image.path)) {
    return Error(Code::kConflict, "volume_image",
                 image.path + " is in use by a volume of another server");
  }
  metadata.size_bytes = found.size_bytes;
  return add(std::move(metadata), wanted, std::move(lock));
}

Status Catalog::Impl::check_device_free(const std::string& identity) const {
  const MutexLock lock(mutex);
  for (const auto& [name, entry] : volumes) {
    const auto& device = entry->metadata.device;
    if (!device || device->is_image() || !devices_overlap(device->identity, identity)) continue;
    return Error(Code::kConflict, "volume_device",
                 fmt::format("the device, or a part of it, is the volume '{}'; delete that first, "
                             "which leaves the device as it is",
                             name));
  }
  return {};
}

Status Catalog::Impl::check_device_capacity(const Metadata& metadata, uint64_t size_bytes) {
  if (metadata.device->is_served()) {
    return Error(Code::kUnsupported, "volume_size",
                 fmt::format("this {} image in place cannot be resized; delete the volume, grow {} "
                             "with `qemu-img resize`, and create the volume again",
                             metadata.device->format, metadata.device->path));
  }
  TRY_ASSIGN(const FoundDevice found, probe_disk(devices, *metadata.device));
  TRY(check_same_device(*metadata.device, metadata.size_bytes, found));
  if (size_bytes <= found.size_bytes) return {};
  return Error(Code::kInvalidArgument, "volume_size",
               fmt::format("the {} {} has {} bytes; make it larger first",
                           metadata.device->is_image() ? "file" : "device", metadata.device->path,
                           found.size_bytes));
}

Status Catalog::Impl::begin_exclusive(Entry& entry, std::string_view name) {
  {
    const MutexLock alone(entry.files_mutex);
    const MutexLock lock(mutex);
    if (entry.clients > 0) {
      return Error(Code::kConflict, kInUseReason,
                   fmt::format("the volume '{}' has {} connected clients{}{}; disconnect or detach "
                               "them first",
                               name, entry.clients, entry.writers > 0 ? ", its writer is " : "",
                               entry.writers > 0 ? entry.writer : ""));
    }
    entry.changing = true;
  }
  if (hooks != nullptr) hooks->release_holds(metadata_of(entry).id);
  const auto unless_held = [&]() -> Status {
    const MutexLock lock(mutex);
    if (entry.holds == 0) return {};
    entry.changing = false;
    return Error(Code::kConflict, kInUseReason,
                 fmt::format("the volume '{}' is in use by the server itself, as for a snapshot of "
                             "it; wait until that is done",
                             name));
  };
  if (!entry.copying.try_lock_for(kMigrationReadTimeout)) return unless_held();
  const MutexLock not_copied(entry.copying, std::adopt_lock);
  return unless_held();
}

void Catalog::Impl::end_exclusive(Entry& entry) {
  const MutexLock lock(mutex);
  entry.changing = false;
}

Status Catalog::remove(std::string_view name, const std::function<Status()>& may_remove) {
  TRY_ASSIGN(const auto turn, impl_->begin_change());
  if (impl_->is_in_cluster(name)) return impl_->remove_from_cluster(name, may_remove);
  const MutexLock change(impl_->change);
  TRY_ASSIGN(const auto entry, impl_->look_up(name));
  TRY(impl_->begin_exclusive(*entry, name));
  const Metadata metadata = impl_->metadata_of(*entry);
  Status removed = impl_->known_volumes.forget(metadata.name);
  if (removed.ok()) removed = impl_->folder.remove(metadata);
  if (!removed.ok()) {
    impl_->known_volumes.keep(metadata);
    impl_->end_exclusive(*entry);
    return removed;
  }
  if (impl_->hooks != nullptr) impl_->hooks->removed(metadata.id);
  {
    // Unlock the image now: a concurrent listing may keep the entry alive for a while.
    const MutexLock alone(entry->files_mutex);
    entry->image_lock.reset();
    impl_->set_served(*entry, nullptr);
  }
  const MutexLock lock(impl_->mutex);
  impl_->erase(*entry);
  log::info("volume.removed", {{"volume", name}});
  return {};
}

Status Catalog::Impl::store(Entry& entry, Metadata metadata) {
  TRY(folder.store(metadata));
  known_volumes.keep(metadata);
  const MutexLock lock(mutex);
  entry.metadata = std::move(metadata);
  return {};
}

Result<VolumeInfo> Catalog::set(std::string_view name, const ProvisionChange& wanted) {
  TRY_ASSIGN(const auto turn, impl_->begin_change());
  if (impl_->is_in_cluster(name)) {
    return impl_->change_in_cluster(name, [&](const ClusterVolume& volume) -> Status {
      TRY_ASSIGN(const Provision now, apply_change(volume.metadata.provision, wanted));
      return now == volume.metadata.provision ? Status() : impl_->cluster->set(volume, now);
    });
  }
  const MutexLock change(impl_->change);
  TRY_ASSIGN(const auto entry, impl_->get_usable(name));
  UniqueLock alone(entry->files_mutex);
  const Metadata before = impl_->metadata_of(*entry);
  Metadata metadata = before;
  TRY_ASSIGN(metadata.provision, apply_change(metadata.provision, wanted));
  if (metadata.provision != before.provision) {
    TRY(impl_->store(*entry, std::move(metadata)));
    log::info("volume.limits_changed", {{"volume", name}});
  }
  impl_->apply_limits(*entry, wanted.layers.has_value());
  alone.unlock();
  return impl_->describe(*entry);
}

Result<VolumeInfo> Catalog::resize(std::string_view name, uint64_t size_bytes) {
  TRY_ASSIGN(const auto turn, impl_->begin_change());
  TRY(check_volume_size(size_bytes));
  if (impl_->is_in_cluster(name)) {
    return impl_->change_in_cluster(name, [&](const ClusterVolume& volume) -> Status {
      const uint64_t now = volume.metadata.size_bytes;
      if (size_bytes < now) return only_grows(name, now);
      return size_bytes == now ? Status() : impl_->cluster->resize(volume, size_bytes);
    });
  }
  const MutexLock change(impl_->change);
  TRY_ASSIGN(const auto entry, impl_->get_usable(name));
  if (size_bytes == impl_->metadata_of(*entry).size_bytes) return impl_->describe(*entry);
  UniqueLock alone(entry->files_mutex);
  const Metadata before = impl_->metadata_of(*entry);
  const uint64_t now = before.size_bytes;
  if (size_bytes <= now) return only_grows(name, now);
  if (before.device) TRY(impl_->check_device_capacity(before, size_bytes));
  TRY_ASSIGN(Metadata grown, impl_->folder.grow(before, size_bytes));
  impl_->known_volumes.keep(grown);
  {
    const MutexLock opened(entry->device_mutex);
    {
      const MutexLock lock(impl_->mutex);
      entry->metadata = std::move(grown);
    }
    if (entry->device != nullptr) TRY(entry->device->image->refresh_size(size_bytes));
  }
  alone.unlock();
  impl_->apply_limits(*entry);
  log::info("volume.resized", {{"volume", name}, {"from", now}, {"to", size_bytes}});
  return impl_->describe(*entry);
}

Result<VolumeInfo> Catalog::rename(std::string_view name, std::string_view new_name) {
  TRY_ASSIGN(const auto turn, impl_->begin_change());
  TRY(check_volume_name(new_name));
  if (impl_->is_in_cluster(name)) return impl_->rename_in_cluster(name, new_name);
  const MutexLock change(impl_->change);
  TRY_ASSIGN(const auto entry, impl_->get_usable(name));
  if (name == new_name) return impl_->describe(*entry);
  TRY(impl_->check_name_free(new_name));
  TRY(impl_->begin_exclusive(*entry, name));
  const Metadata before = impl_->metadata_of(*entry);
  const Status forgotten = impl_->known_volumes.forget(before.name);
  const auto renamed = forgotten.ok() ? impl_->folder.rename(before, std::string(new_name))
                                      : Result<Metadata>(forgotten.error());
  impl_->known_volumes.keep(renamed.ok() ? *renamed : before);
  if (renamed.ok()) {
    const MutexLock lock(impl_->mutex);
    impl_->erase(*entry);
    entry->metadata = *renamed;
    impl_->insert(entry);
  }
  impl_->end_exclusive(*entry);
  if (!renamed.ok()) return renamed.error();
  log::info("volume.renamed", {{"volume", name}, {"to", new_name}});
  return impl_->describe(*entry);
}

}  // namespace strata::volume
