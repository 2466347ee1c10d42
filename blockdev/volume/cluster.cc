// Catalog: operations on cluster volumes, and synchronization with the cluster's volume list.
#include <fmt/format.h>

#include <algorithm>

#include "blockdev/volume/catalog_state.h"
#include "common/base/codec/text.h"
#include "common/base/log.h"
#include "common/base/random.h"
#include "common/runtime/io/sparse.h"

namespace strata::volume {
namespace {

constexpr uint64_t kFillBytes = 4 * kMiB;  // per write of an incoming image: one RBD object
constexpr int kChangeTriesMax = 16;
// Reading one volume takes about as long as listing this many.
constexpr size_t kListedPerLookUp = 32;

Status copy_image(io::File& from, uint64_t size_bytes, ClusterWriter& into) {
  ByteVector buffer(kFillBytes);
  for (uint64_t at = 0; at < size_bytes; at += kFillBytes) {
    at = round_down(io::skip_hole(from.descriptor(), at, size_bytes), kFillBytes);
    if (at == size_bytes) break;
    const MutableBytes piece = MutableBytes(buffer).first(std::min(kFillBytes, size_bytes - at));
    TRY_ASSIGN(const size_t read, from.read_at(at, piece));
    const Bytes data = Bytes(piece).first(read);
    // One write from the first data to the last: each costs a round trip.
    const size_t begin = io::next_nonzero_run(data, 0, at).begin;
    size_t end = begin;
    while (const auto run = io::next_nonzero_run(data, end, at)) end = run.end;
    if (begin < end) TRY(into.write(at + begin, data.subspan(begin, end - begin)));
  }
  return {};
}

}  // namespace

Status Catalog::use_cluster(ClusterVolumes& cluster) {
  impl_->cluster = &cluster;
  TRY(impl_->refresh({}));
  impl_->catching_up =
      std::make_unique<CoalescingRunner>([impl = impl_.get()] { return impl->refresh_awaited(); });
  cluster.on_change([impl = impl_.get()] {
    const Status fresh = impl->refresh({});
    if (!fresh.ok()) log::warning("volume.cluster_unread", {{"error", fresh.error().to_string()}});
  });
  return {};
}

ClusterVolumes* Catalog::cluster() const noexcept {
  return impl_->cluster;
}

Status Catalog::catch_up(Duration timeout) const {
  return catch_up(VolumeRef(), timeout);
}

Status Catalog::catch_up(const VolumeRef& volume, Duration timeout) const {
  if (impl_->catching_up == nullptr) return {};
  UniqueLock lock(impl_->mutex);
  const auto mine = impl_->awaited.insert(impl_->awaited.end(), volume);
  lock.unlock();
  std::optional<Status> outcome = impl_->catching_up->await(Deadline::after(timeout));
  lock.lock();
  impl_->awaited.erase(mine);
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
  TRY(check_name_free(metadata.name));
  if (metadata.id.empty()) metadata.id = codec::to_hex(SystemRandom().bytes(kIdBytes / 2));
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
  TRY(refresh({.id = metadata.id}));
  log::info("volume.created",
            {{"volume", metadata.name}, {"size", metadata.size_bytes}, {"on", "ceph"}});
  TRY_ASSIGN(const auto made, look_up(metadata.name));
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
  if (done.ok()) done = refresh({.id = volume.metadata.id});
  end_exclusive(*entry);
  return done;
}

Status Catalog::Impl::retry_on_conflict(std::string_view name,
                                        const std::function<Status()>& attempt) {
  for (int tries = 1;; ++tries) {
    TRY(refresh({.name = std::string(name)}));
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
  TRY(retry_on_conflict(name, [&] { return with_unused(name, remove); }));
  log::info("volume.removed", {{"volume", name}});
  return {};
}

Result<VolumeInfo> Catalog::Impl::rename_in_cluster(std::string_view name,
                                                    std::string_view new_name) {
  const std::string wanted(new_name);
  if (name != new_name) {
    TRY(check_name_free(new_name));
    TRY(with_unused(name,
                    [&](const ClusterVolume& volume) { return cluster->rename(volume, wanted); }));
    log::info("volume.renamed", {{"volume", name}, {"to", new_name}});
  }
  TRY_ASSIGN(const auto renamed, look_up(wanted));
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
  TRY(retry_on_conflict(name, attempt));
  TRY(refresh({.name = std::string(name)}));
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

void Catalog::Impl::merge(const ClusterVolume& volume, std::shared_ptr<Entry> entry,
                          ClusterChanges& found) {
  if (entry == nullptr) {
    entry = std::make_shared<Entry>(volume);
  } else if (entry->metadata.size_bytes != volume.metadata.size_bytes ||
             entry->metadata.provision != volume.metadata.provision) {
    found.changed.push_back(entry);
  }
  if (entry->cluster.evictions != volume.evictions) found.evicted.push_back(volume.metadata.name);
  entry->metadata = volume.metadata;
  entry->cluster = volume;
  insert(entry);
}

void Catalog::Impl::apply(const ClusterChanges& found) {
  for (const std::string& name : found.evicted) {
    const MutexLock lock(evicting);
    if (disconnect) disconnect(name);
  }
  for (const auto& entry : found.changed) {
    {
      const MutexLock opened(entry->device_mutex);
      if (entry->device) entry->device->cluster->set_size(metadata_of(*entry).size_bytes);
    }
    apply_limits(*entry);
  }
}

Status Catalog::Impl::refresh_all() {
  TRY_ASSIGN(const auto all, cluster->list());
  ClusterChanges found;
  std::set<std::string> hidden;
  std::map<std::string, std::shared_ptr<Entry>> known;
  UniqueLock lock(mutex);
  for (const auto& [name, entry] : volumes) {
    if (entry->in_cluster) known.emplace(entry->metadata.id, entry);
  }
  for (const auto& [id, entry] : known) erase(*entry);
  for (const ClusterVolume& volume : all) {
    const std::string& name = volume.metadata.name;
    if (find(name) == nullptr) {
      merge(volume, known[volume.metadata.id], found);
      continue;
    }
    hidden.insert(name);
    if (names_hidden.contains(name)) continue;
    log::warning("volume.name_taken",
                 {{"volume", name},
                  {"note",
                   "a volume on this host is called as one on Ceph, which is not served "
                   "here until one of them is renamed"}});
  }
  names_hidden = std::move(hidden);
  lock.unlock();
  apply(found);
  return {};
}

Status Catalog::Impl::refresh_id(const std::string& id) {
  TRY_ASSIGN(const auto now, cluster->find(id));
  ClusterChanges found;
  UniqueLock lock(mutex);
  const auto entry = select({.id = id});
  if (now && (find(now->metadata.name) != entry || (entry && !entry->in_cluster))) {
    // It was renamed, or another volume has its name or id here.
    lock.unlock();
    return refresh_all();
  }
  if (entry && entry->in_cluster) erase(*entry);
  if (now) merge(*now, entry, found);
  lock.unlock();
  apply(found);
  return {};
}

Status Catalog::Impl::refresh(const VolumeRef& volume) {
  const MutexLock one_at_a_time(refreshing);
  if (volume.name.empty()) return volume.id.empty() ? refresh_all() : refresh_id(volume.id);
  if (const auto known = look_up(volume.name); known.ok()) TRY(refresh_id(metadata_of(**known).id));
  if (look_up(volume.name).ok() || !check_volume_name(volume.name).ok()) return {};
  TRY_ASSIGN(const std::string id, cluster->id_of(volume.name));
  return id.empty() ? Status() : refresh_id(id);
}

Status Catalog::Impl::refresh_awaited() {
  UniqueLock lock(mutex);
  const std::list<VolumeRef> wanted = awaited;
  const bool many = wanted.size() > 1 + volumes.size() / kListedPerLookUp;
  lock.unlock();
  const auto is_all = [](const VolumeRef& one) { return one.name.empty() && one.id.empty(); };
  if (many || std::ranges::any_of(wanted, is_all)) return refresh({});
  for (const VolumeRef& one : wanted) TRY(refresh(one));
  return {};
}

}  // namespace strata::volume
