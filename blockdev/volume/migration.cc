// Catalog: support for volume migration (blockdev/volume/migration).
#include <fmt/format.h>

#include <algorithm>

#include "blockdev/volume/catalog_state.h"
#include "common/base/mutex.h"
#include "common/runtime/worker/job_queue.h"

namespace strata::volume {
namespace {

constexpr uint64_t kStoreNameBytesMax = 4096;
// Concurrent snapshot removals. Each waits for a decision of Ceph's monitors, which batch them.
constexpr size_t kRemovalsAtOnce = 16;

// Keeps the volume from being removed or renamed by making those wait, not fail.
class CopyingLease final : public device::ExportLease {
 public:
  explicit CopyingLease(std::shared_ptr<Entry> entry)
      : entry_(std::move(entry)), copying_(entry_->copying) {}
  [[nodiscard]] device::BlockDevice& device() noexcept override {
    return *entry_->leased_device().stored;
  }
  void keep(std::unique_ptr<device::ExportLease> hold) noexcept { hold_ = std::move(hold); }

 private:
  const std::shared_ptr<Entry> entry_;
  const MutexLock<TimedMutex> copying_;
  std::unique_ptr<device::ExportLease> hold_;
};

}  // namespace

Result<Catalog::Impl::ChangeGuard> Catalog::Impl::begin_change() {
  ++changes;
  ChangeGuard turn(&changes, [](std::atomic<uint32_t>* count) { --*count; });
  if (!refuses) return turn;
  return Error(Code::kBusy, "the volumes are being moved to another place: try again there");
}

Result<std::shared_ptr<Entry>> Catalog::Impl::get_same(const VolumeKey& volume) const {
  const MutexLock lock(mutex);
  TRY_ASSIGN(auto entry, get(volume.name));
  if (entry->metadata.id == volume.id) return entry;
  return Error(Code::kNotFound, fmt::format("the volume '{}' is another one now", volume.name));
}

bool Catalog::Impl::is_of_other_store(std::string_view name) const {
  const auto store =
      io::read_file(files, io::join_path(folder.path(name), kStoreFile), kStoreNameBytesMax);
  return store.ok() && as_text(*store) != options.store;
}

Status Catalog::Impl::end_move_snapshots(const ClusterVolume& volume, std::string_view keep) const {
  TRY_ASSIGN(const std::vector<ClusterSnapshot> all, cluster->snapshots(volume));
  for (const ClusterSnapshot& one : all) {
    if (!one.name.starts_with(kMoveClusterSnapshot) || one.name == keep) continue;
    TRY(cluster->remove_snapshot(volume, one.name));
  }
  return {};
}

void Catalog::refuse_changes(bool refuse) noexcept {
  impl_->refuses = refuse;
}

bool Catalog::changes_in_flight() const {
  return impl_->changes != 0 || std::ranges::any_of(impl_->entries(), [](const auto& entry) {
           return entry->tracker.writes_in_flight();
         });
}

Result<std::optional<RangeSet>> Catalog::take_written(const VolumeKey& volume) {
  TRY_ASSIGN(const auto entry, impl_->get_same(volume));
  return entry->tracker.take_written();
}

Result<std::unique_ptr<device::ExportLease>> Catalog::hold_stored(const VolumeKey& volume) {
  TRY_ASSIGN(auto entry, impl_->get_same(volume));
  auto lease = std::make_unique<CopyingLease>(entry);
  TRY_ASSIGN(auto held, hold(volume.name));
  TRY_ASSIGN(const auto now, impl_->get_same(volume));
  if (now != entry) return Error(Code::kNotFound, "the volume was made anew");
  lease->keep(std::move(held));
  return std::unique_ptr<device::ExportLease>(std::move(lease));
}

Status Catalog::end_move_snapshots(const ClusterVolume& volume, std::string_view keep) {
  return impl_->end_move_snapshots(volume, keep);
}

Status Catalog::end_move() {
  std::vector<ClusterVolume> all;
  for (const auto& entry : impl_->entries()) {
    entry->tracker.stop_tracking();
    Result<ClusterVolume> there = in_cluster(impl_->metadata_of(*entry).name);
    if (there.ok() && !there->image_missing) all.push_back(std::move(*there));
  }
  std::vector<Status> outcomes(all.size());
  worker::JobQueue removals("move", kRemovalsAtOnce);
  for (size_t at = 0; at < all.size(); ++at) {
    const auto work = [&, at] { outcomes[at] = impl_->end_move_snapshots(all[at], {}); };
    if (!removals.post(work).ok()) work();
  }
  removals.stop();
  for (const Status& outcome : outcomes) TRY(outcome);
  return {};
}

Status Catalog::tie_to_store(bool tied) {
  const MutexLock change(impl_->change);
  for (const auto& entry : impl_->entries()) {
    if (entry->in_cluster) continue;
    const std::string folder = impl_->folder.path(impl_->metadata_of(*entry).name);
    const std::string path = io::join_path(folder, kStoreFile);
    if (tied) {
      TRY(io::write_file_atomic(impl_->files, path, as_bytes(impl_->options.store)));
    } else if (impl_->files.info(path).ok()) {
      TRY(impl_->files.remove_file(path));
      TRY(impl_->files.sync_directory(folder));
    }
  }
  return {};
}

}  // namespace strata::volume
