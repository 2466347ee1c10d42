// Catalog: opening, and looking up, describing and listing volumes.
#include "blockdev/volume/catalog.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "blockdev/volume/catalog_state.h"

namespace strata::volume {

std::shared_ptr<Entry> Catalog::Impl::find(std::string_view name) const {
  const auto found = volumes.find(name);
  return found == volumes.end() ? nullptr : found->second;
}

Result<std::shared_ptr<Entry>> Catalog::Impl::get(std::string_view name) const {
  auto entry = find(name);
  if (entry != nullptr) return entry;
  // Clients can send anything, so only a valid name is echoed.
  if (!check_volume_name(name).ok()) return Error(Code::kNotFound, "there is no such volume");
  return Error(Code::kNotFound, fmt::format("there is no volume '{}'", name));
}

Result<std::shared_ptr<Entry>> Catalog::Impl::look_up(std::string_view name) const {
  const MutexLock lock(mutex);
  return get(name);
}

std::shared_ptr<Entry> Catalog::Impl::select(const VolumeRef& volume) const {
  if (!volume.name.empty() || volume.id.empty()) return find(volume.name);
  const auto found = ids.lower_bound({volume.id, ""});
  return found != ids.end() && found->first.starts_with(volume.id) ? find(found->second) : nullptr;
}

void Catalog::Impl::insert(const std::shared_ptr<Entry>& entry) {
  const Metadata& metadata = entry->metadata;
  if (volumes.emplace(metadata.name, entry).second) ids.emplace(metadata.id, metadata.name);
}

void Catalog::Impl::erase(const Entry& entry) {
  ids.erase({entry.metadata.id, entry.metadata.name});
  volumes.erase(entry.metadata.name);
}

std::vector<std::shared_ptr<Entry>> Catalog::Impl::entries() const {
  const MutexLock lock(mutex);
  std::vector<std::shared_ptr<Entry>> all;
  all.reserve(volumes.size());
  for (const auto& [name, entry] : volumes) all.push_back(entry);
  return all;
}

Metadata Catalog::Impl::metadata_of(const Entry& entry) const {
  const MutexLock lock(mutex);
  return entry.metadata;
}

OpenVolume Catalog::Impl::for_hooks(const Metadata& metadata) const {
  return {.name = metadata.name,
          .id = metadata.id,
          .folder = folder.path(metadata.name),
          .data_key = metadata.data_key};
}

VolumeInfo Catalog::Impl::describe(Entry& entry) {
  examine(entry, Depth::kFiles);
  VolumeInfo info;
  {
    const MutexLock lock(mutex);
    const Metadata& metadata = entry.metadata;
    info.name = metadata.name;
    info.id = metadata.id;
    info.size_bytes = metadata.size_bytes;
    info.created_ms = metadata.created_ms;
    info.health = entry.health();
    info.clients = entry.clients;
    info.writer = entry.writers > 0 ? entry.writer : "";
    std::ranges::unique_copy(entry.attachments, std::back_inserter(info.attachments));
    info.provision = metadata.provision;
    info.device = metadata.device;
    info.data_key = metadata.data_key;
    if (entry.in_cluster) {
      info.in_cluster = true;
      info.user_elsewhere = entry.cluster.user;
      info.image_path = cluster->address(entry.cluster);
      info.allocated_bytes = entry.cluster.allocated_bytes;
      if (info.writer.empty()) info.writer = entry.cluster.writer;
    }
  }
  if (info.health.ok() && options.attachment_problem) {
    std::string problem = options.attachment_problem(info);
    if (!problem.empty()) info.health = {Health::State::kImpaired, std::move(problem)};
  }
  info.limits = stack_settings(info.provision, info.size_bytes);
  if (!info.in_cluster) {
    info.folder = folder.path(info.name);
    info.image_path = info.device ? info.device->path : folder.image_path(info.name);
    if (info.device && !info.device->is_image()) {
      info.allocated_bytes = info.size_bytes;
    } else if (const auto image = files.info(info.image_path); image.ok()) {
      // A volume that was removed meanwhile uses nothing.
      info.allocated_bytes = image->allocated_bytes;
    }
  }
  const MutexLock opened(entry.device_mutex);
  sync_layers(entry);
  info.io = layers::io_state(entry.layers, time.now() - *entry.layers_since);
  info.cache = entry.cache->content();
  // A ublk device stays connected after a power cut.
  if (info.health.ok() && !info.attachments.empty() && entry.cache->dead_queues() != 0) {
    info.health = {
        Health::State::kImpaired,
        fmt::format("a client from before the power cut is still connected, and gets I/O "
                    "errors; mend an attachment with `strata volume attach {}`",
                    info.name)};
  }
  if (entry.device == nullptr) {
    const auto is_meter = [](const auto& one) {
      return std::holds_alternative<layers::MeterSpec>(one);
    };
    if (std::ranges::any_of(entry.layers, is_meter)) info.meter = entry.last_meter;
    return info;
  }
  const layers::LayerStack& stack = *entry.device->stack;
  info.open = true;
  info.meter = stack.meter();
  info.iops_credit = stack.iops_credit();
  info.bytes_credit = stack.bytes_credit();
  info.faults = stack.faults();
  return info;
}

Catalog::Catalog(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

Catalog::~Catalog() {
  if (impl_->cluster != nullptr) impl_->cluster->on_change({});
  impl_->catching_up.reset();
  for (const auto& [name, entry] : impl_->volumes) {
    CHECK(entry->clients == 0 && entry->holds == 0,
          "the catalogue was destroyed while a client holds a volume");
  }
}

Result<std::unique_ptr<Catalog>> Catalog::open(io::FileSystem& files, std::string root,
                                               const io::Clock& clock, RandomSource& random,
                                               CatalogOptions options) {
  auto impl = std::make_unique<Impl>(files, std::move(root), clock, random, options);
  TRY(impl->load());
  return std::unique_ptr<Catalog>(new Catalog(std::move(impl)));
}

void Catalog::set_hooks(VolumeHooks* hooks) {
  impl_->hooks = hooks;
  for (const auto& entry : impl_->entries()) impl_->examine(*entry, Impl::Depth::kAll);
}

Result<VolumeInfo> Catalog::show(std::string_view name) const {
  TRY_ASSIGN(const auto entry, impl_->look_up(name));
  return impl_->describe(*entry);
}

std::optional<VolumeInfo> Catalog::find(const std::string& id) const {
  UniqueLock lock(impl_->mutex);
  const auto entry = impl_->select({.id = id});
  lock.unlock();
  if (entry == nullptr) return std::nullopt;
  VolumeInfo info = impl_->describe(*entry);
  // A volume that has just recovered no longer has its placeholder id.
  return info.id.starts_with(id) ? std::optional(std::move(info)) : std::nullopt;
}

std::optional<VolumeKey> Catalog::key(const VolumeRef& volume) const {
  const MutexLock lock(impl_->mutex);
  const auto entry = impl_->select(volume);
  if (entry == nullptr) return std::nullopt;
  return VolumeKey{entry->metadata.name, entry->metadata.id, entry->in_cluster};
}

size_t Catalog::size() const {
  const MutexLock lock(impl_->mutex);
  return impl_->volumes.size();
}

std::vector<VolumeInfo> Catalog::list() const {
  const auto entries = impl_->entries();
  std::vector<VolumeInfo> all;
  all.reserve(entries.size());
  for (const auto& entry : entries) all.push_back(impl_->describe(*entry));
  return all;
}

std::vector<VolumeKey> Catalog::keys() const {
  const MutexLock lock(impl_->mutex);
  std::vector<VolumeKey> all;
  all.reserve(impl_->volumes.size());
  for (const auto& [name, entry] : impl_->volumes) {
    all.push_back({name, entry->metadata.id, entry->in_cluster});
  }
  return all;
}

std::vector<device::ExportInfo> Catalog::exports() const {
  const MutexLock lock(impl_->mutex);
  std::vector<device::ExportInfo> all;
  all.reserve(impl_->volumes.size());
  for (const auto& [name, entry] : impl_->volumes) {
    if (entry->changing || entry->fault) continue;
    all.push_back({name, fmt::format("volume {}", entry->metadata.id)});
  }
  return all;
}

}  // namespace strata::volume
