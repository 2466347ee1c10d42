// Catalog: operations on cluster volumes, and synchronization with the cluster's volume list.
#include <fmt/format.h>

#include "blockdev/volume/catalog_state.h"
#include "common/base/log.h"
#include "common/base/random.h"
#include "common/base/zeros.h"

namespace strata::volume {
namespace {

constexpr uint64_t kFillBytes = 4 * kMiB;  // per write of an incoming image: one RBD object
constexpr int kChangeTriesMax = 16;

std::string random_volume_id() {
  std::array<std::byte, kIdBytes / 2> bytes;
  SystemRandom().fill(bytes);
  std::string text;
  for (const std::byte byte : bytes) text += fmt::format("{:02x}", std::to_integer<int>(byte));
  return text;
}

Status copy_image(io::File& from, uint64_t size_bytes, ClusterWriter& into) {
  ByteVector buffer(kFillBytes);
  for (uint64_t at = 0; at < size_bytes; at += kFillBytes) {
    const MutableBytes piece = MutableBytes(buffer).first(std::min(kFillBytes, size_bytes - at));
    TRY_ASSIGN(const size_t read, from.read_at(at, piece));
    const Bytes data = Bytes(piece).first(read);
    if (!is_zero(data)) TRY(into.write(at, data));
  }
  return {};
}

}  // namespace

Status Catalog::use_cluster(ClusterVolumes& cluster) {
  impl_->cluster = &cluster;
  TRY(impl_->refresh_cluster());
  impl_->catching_up =
      std::make_unique<CoalescingRunner>([impl = impl_.get()] { return impl->refresh_cluster(); });
  cluster.on_change([impl = impl_.get()] {
    const Status fresh = impl->refresh_cluster();
    if (!fresh.ok()) log::warning("volume.cluster_unread", {{"error", fresh.error().to_string()}});
  });
  return {};
}

ClusterVolumes* Catalog::cluster() const noexcept {
  return impl_->cluster;
}

Status Catalog::catch_up(Duration timeout) const {
  if (impl_->catching_up == nullptr) return {};
  std::optional<Status> outcome = impl_->catching_up->await(Deadline::after(timeout));
  if (outcome) return std::move(*outcome);
  return Error(Code::kTimeout, "the Ceph cluster does not answer for its list of volumes");
}

Status Catalog::claim(std::string_view name) {
  const auto volume = in_cluster(name);
  if (volume.ok()) return impl_->cluster->claim(*volume);
  return volume.error().code == Code::kUnsupported ? Status() : volume.error();
}

Status Catalog::evict(std::string_view name) {
  const auto volume = in_cluster(name);
  if (volume.ok()) return impl_->cluster->evict(*volume);
  return volume.error().code == Code::kUnsupported ? Status() : volume.error();
}

void Catalog::on_eviction(std::function<void(const std::string& name)> disconnect) {
  const MutexLock lock(impl_->evicting);
  impl_->disconnect = std::move(disconnect);
}

Result<ClusterVolume> Catalog::in_cluster(std::string_view name) const {
  const MutexLock lock(impl_->mutex);
  TRY_ASSIGN(const auto entry, impl_->get(name));
  if (entry->in_cluster) return entry->cluster;
  return Error(Code::kUnsupported, fmt::format("the volume '{}' is on this host, not on Ceph; "
                                               "`strata snapshot` makes snapshots of it",
                                               name));
}

bool Catalog::Impl::is_in_cluster(std::string_view name) const {
  const MutexLock lock(mutex);
  const auto entry = find(name);
  return entry != nullptr && entry->in_cluster;
}

Result<VolumeInfo> Catalog::Impl::add_to_cluster(Metadata metadata, const CreateOptions& wanted) {
  CHECK(wanted.seeds.empty(), "volumes in a cluster have no folder");
  if (wanted.device) {
    return Error(Code::kInvalidArgument,
                 "a volume is on a device of this host or on Ceph, not both");
  }
  if (cluster == nullptr) {
    if (options.why_no_cluster) return options.why_no_cluster();
    return Error(Code::kUnsupported, "this server has no cluster for volumes");
  }
  TRY(check_volume_size(metadata.size_bytes));
  {
    const MutexLock lock(mutex);
    if (find(metadata.name) != nullptr) {
      return Error(Code::kAlreadyExists,
                   fmt::format("the volume '{}' exists already", metadata.name));
    }
  }
  if (metadata.id.empty()) metadata.id = random_volume_id();
  ClusterVolumes::Fill fill = wanted.fill;
  const std::string path = io::join_path(folder.root(), wanted.image);
  if (!wanted.image.empty()) {
    fill = [&](ClusterWriter& into) -> Status {
      TRY_ASSIGN(const auto image, files.open(path, {}));
      return copy_image(*image, metadata.size_bytes, into);
    };
  }
  TRY(cluster->create(metadata, fill));
  if (!wanted.image.empty()) (void)files.remove_file(path);
  TRY(refresh_cluster());
  log::info("volume.created",
            {{"volume", metadata.name}, {"size", metadata.size_bytes}, {"on", "ceph"}});
  std::shared_ptr<Entry> made;
  {
    const MutexLock lock(mutex);
    TRY_ASSIGN(made, get(metadata.name));
  }
  return describe(*made);
}

Status Catalog::Impl::with_unused(std::string_view name,
                                  const std::function<Status(const ClusterVolume& volume)>& work) {
  const MutexLock one_change(cluster_change);
  std::shared_ptr<Entry> entry;
  ClusterVolume volume;
  {
    const MutexLock lock(mutex);
    TRY_ASSIGN(entry, get(name));
    volume = entry->cluster;
  }
  TRY(begin_exclusive(*entry, name));
  Status done = work(volume);
  // Load the change before the volume can be leased again.
  if (done.ok()) done = refresh_cluster();
  end_exclusive(*entry);
  return done;
}

Status Catalog::Impl::retry_on_conflict(const std::function<Status()>& attempt) {
  for (int tries = 1;; ++tries) {
    TRY(refresh_cluster());
    Status done = attempt();
    if (done.ok() || done.error().reason != kChangedReason || tries == kChangeTriesMax) return done;
  }
}

Status Catalog::Impl::remove_from_cluster(std::string_view name,
                                          const std::function<Status()>& may_remove) {
  const auto remove = [&](const ClusterVolume& volume) -> Status {
    if (may_remove) TRY(may_remove());
    return cluster->remove(volume);
  };
  TRY(retry_on_conflict([&] { return with_unused(name, remove); }));
  log::info("volume.removed", {{"volume", name}});
  return {};
}

Result<VolumeInfo> Catalog::Impl::rename_in_cluster(std::string_view name,
                                                    std::string_view new_name) {
  const std::string wanted(new_name);
  if (name != new_name) {
    {
      const MutexLock lock(mutex);
      if (find(new_name) != nullptr) {
        return Error(Code::kAlreadyExists, fmt::format("the volume '{}' exists already", new_name));
      }
    }
    TRY(with_unused(name,
                    [&](const ClusterVolume& volume) { return cluster->rename(volume, wanted); }));
    log::info("volume.renamed", {{"volume", name}, {"to", new_name}});
  }
  std::shared_ptr<Entry> renamed;
  {
    const MutexLock lock(mutex);
    TRY_ASSIGN(renamed, get(wanted));
  }
  return describe(*renamed);
}

Result<VolumeInfo> Catalog::Impl::change_in_cluster(
    std::string_view name, const std::function<Status(const ClusterVolume& volume)>& change_it) {
  const MutexLock one_change(cluster_change);
  std::shared_ptr<Entry> entry;
  const auto attempt = [&]() -> Status {
    UniqueLock lock(mutex);
    TRY_ASSIGN(entry, get(name));
    const ClusterVolume volume = entry->cluster;
    lock.unlock();
    return change_it(volume);
  };
  TRY(retry_on_conflict(attempt));
  TRY(refresh_cluster());
  return describe(*entry);
}

Status Catalog::roll_back(std::string_view name, const std::string& snapshot) {
  TRY_ASSIGN(const auto turn, impl_->begin_change());
  TRY(in_cluster(name));
  const auto go_back = [&](const ClusterVolume& volume) -> Status {
    TRY(impl_->cluster->roll_back(volume, snapshot));
    // A migration's snapshots would miss the rollback. Without them it compares everything again.
    return impl_->end_move_snapshots(volume, {});
  };
  TRY(impl_->with_unused(name, go_back));
  log::info("volume.rolled_back", {{"volume", name}, {"snapshot", snapshot}});
  return {};
}

std::vector<std::shared_ptr<Entry>> Catalog::Impl::merge(const std::vector<ClusterVolume>& all,
                                                         std::vector<std::string>& evicted) {
  std::vector<std::shared_ptr<Entry>> changed;
  std::set<std::string> hidden;
  const MutexLock lock(mutex);
  std::map<std::string, std::shared_ptr<Entry>> known;
  for (auto at = volumes.begin(); at != volumes.end();) {
    if (at->second->in_cluster) {
      known.emplace(at->second->metadata.id, at->second);
      at = volumes.erase(at);
    } else {
      ++at;
    }
  }
  for (const ClusterVolume& volume : all) {
    const std::string& name = volume.metadata.name;
    if (find(name) != nullptr) {
      hidden.insert(name);
      if (names_hidden.contains(name)) continue;
      log::warning("volume.name_taken",
                   {{"volume", name},
                    {"note",
                     "a volume on this host is called as one on Ceph, which is not served "
                     "here until one of them is renamed"}});
      continue;
    }
    auto& entry = known[volume.metadata.id];
    if (entry == nullptr) {
      entry = std::make_shared<Entry>(volume);
    } else if (entry->cluster.metadata.size_bytes != volume.metadata.size_bytes ||
               entry->cluster.metadata.provision != volume.metadata.provision) {
      changed.push_back(entry);
    }
    if (entry->cluster.evictions != volume.evictions) evicted.push_back(name);
    entry->metadata = volume.metadata;
    entry->cluster = volume;
    volumes.emplace(name, entry);
  }
  names_hidden = std::move(hidden);
  return changed;
}

Status Catalog::Impl::refresh_cluster() {
  const MutexLock refresh(refreshing);
  TRY_ASSIGN(const auto all, cluster->list());
  std::vector<std::string> evicted;
  const auto changed = merge(all, evicted);
  for (const std::string& name : evicted) {
    const MutexLock lock(evicting);
    if (disconnect) disconnect(name);
  }
  for (const auto& entry : changed) {
    {
      const MutexLock opened(entry->device_mutex);
      uint64_t size = 0;
      {
        const MutexLock lock(mutex);
        size = entry->metadata.size_bytes;
      }
      if (entry->device != nullptr) entry->device->cluster->set_size(size);
    }
    apply_limits(*entry);
  }
  return {};
}

}  // namespace strata::volume
