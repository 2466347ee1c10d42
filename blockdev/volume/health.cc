// Catalog: finds out which volumes can be used, at the start and while the server runs.
#include <fmt/format.h>

#include <array>
#include <utility>

#include "blockdev/volume/catalog_state.h"
#include "blockdev/volume/record_text.h"
#include "common/base/log.h"

namespace strata::volume {
namespace {

constexpr size_t kExaminedInTurn = 256;
constexpr std::string_view kFlushFailed =
    "a flush failed or the image was damaged while in use, so writes may be lost";

// Placeholder metadata for a volume of which only the name is known. The id is the same at every
// start.
Metadata stand_in(const std::string& name) {
  return {.name = name, .id = checksum_text(name) + checksum_text(name)};
}

// The protocols report these two codes as "there is no such volume".
Error as_refusal(Error error) {
  if (error.code == Code::kNotFound || error.code == Code::kInvalidArgument) error.code = Code::kIo;
  return error;
}

std::string_view fault_event(const Error& fault, const Metadata& metadata) {
  if (fault.reason == crypto::kVolumeKeyReason) return "volume.key_unusable";
  return metadata.device ? "volume.device_unusable" : "volume.unusable";
}

}  // namespace

std::string_view Health::state_name() const noexcept {
  constexpr std::array<std::string_view, 4> kNames = {"ok", "impaired", "failed", "missing"};
  return kNames[static_cast<size_t>(state)];
}

Health Entry::health() const {
  using State = Health::State;
  if (fault) {
    return {fault->code == Code::kNotFound ? State::kMissing : State::kFailed, fault->message};
  }
  if (cluster.image_missing) {
    return {State::kMissing, "its RBD image was removed from the pool; delete the volume"};
  }
  if (flush_failed && in_cluster) {
    return {State::kImpaired,
            "a flush failed, so writes may be lost; disconnect its clients, check `ceph health "
            "detail`, and connect them again"};
  }
  if (flush_failed) {
    return {State::kImpaired,
            fmt::format("{}; disconnect its clients and check the disk, then clear this with "
                        "`strata volume fsck {} --repair`",
                        kFlushFailed, metadata.name)};
  }
  return {open_problem.empty() ? State::kOk : State::kImpaired, open_problem};
}

Status Catalog::Impl::load() {
  TRY_ASSIGN(std::vector<std::string> names, known_volumes.names());
  const auto on_disk = folder.open_all();
  if (on_disk.ok()) {
    names.insert(names.end(), on_disk->begin(), on_disk->end());
    if (options.ledger != nullptr) {
      TRY_ASSIGN(space,
                 options.ledger->join(files, folder.root(), io::SpaceLedger::User::kVolumes));
    }
  } else {
    // Without names to show as failed, an empty catalogue would claim that there are no volumes.
    const Code code = on_disk.error().code;
    if (names.empty() || code == Code::kBusy || code == Code::kTooLarge) return on_disk.error();
    log::error("volume.folder_unusable", {{"error", on_disk.error().message}});
  }
  for (const std::string& name : names) {
    if (!check_name_free(name).ok() || is_of_other_store(name)) continue;
    const auto copy = known_volumes.read(name);
    const auto entry = std::make_shared<Entry>(copy.ok() ? *copy : stand_in(name));
    if (copy.ok()) wait_for_earlier_program(*copy);
    examine(*entry, Depth::kReload);
    const MutexLock lock(mutex);
    if (entry->fault && entry->fault->code == Code::kBusy) return *entry->fault;
    insert(entry);
  }
  return {};
}

Status Catalog::Impl::check_disk(Entry& entry, const Metadata& metadata, bool open) {
  if (!metadata.device) return folder.check_image(metadata);
  const DeviceReference& disk = *metadata.device;
  if (disk.is_served()) return check_served(entry, disk, open);
  TRY_ASSIGN(const FoundDevice found, probe_disk(devices, disk));
  TRY(check_same_device(disk, metadata.size_bytes, found));
  if (!disk.is_image() || (entry.image_lock && entry.image_lock->holds(disk.path))) return {};
  // Otherwise some clients would write to the old file and others to the new one.
  if (open) return Error(Code::kCorrupt, disk.path + " was replaced while in use");
  TRY_ASSIGN(entry.image_lock, ImageLock::take(disk));
  return {};
}

Status Catalog::Impl::check_open_image(Entry& entry) {
  if (entry.device->served != nullptr) return {};  // see check_served()
  device::FileDevice* const image = entry.device->image;
  if (image == nullptr) {
    const MutexLock lock(mutex);
    entry.flush_failed = entry.device->cluster->flush_failed();
    return {};
  }
  Status sound = image->check_file();
  const MutexLock lock(mutex);
  if (image->failed()) entry.flush_failed = true;
  return sound;
}

Status Catalog::Impl::find_fault(Entry& entry, Depth depth) {
  Metadata metadata = metadata_of(entry);
  UniqueLock closed(entry.device_mutex);
  const bool open = entry.device != nullptr;
  if (open) {
    TRY(check_open_image(entry));
    depth = Depth::kFiles;
  }
  // The routine check must not block clients.
  if (depth == Depth::kFiles) closed.unlock();
  if (depth == Depth::kReload) {
    TRY_ASSIGN(metadata, folder.recover(metadata.name));
    known_volumes.keep(metadata);
    const MutexLock lock(mutex);
    if (ids.erase({entry.metadata.id, metadata.name}) != 0) ids.emplace(metadata.id, metadata.name);
    entry.metadata = metadata;
  } else {
    TRY_ASSIGN(const Metadata on_disk, folder.read(metadata.name));
    if (on_disk.id != metadata.id) {
      return Error(Code::kCorrupt, "volume_metadata",
                   folder.metadata_path(metadata.name) + " now belongs to another volume");
    }
  }
  TRY(check_disk(entry, metadata, open));
  if (depth == Depth::kFiles) return {};
  if (metadata.data_key) TRY(open_data_key(metadata));
  return hooks == nullptr ? Status() : hooks->check_files(for_hooks(metadata));
}

void Catalog::Impl::examine(Entry& entry, Depth depth) {
  if (entry.in_cluster) {
    // Whoever holds the mutex may be waiting for the cluster.
    if (!entry.device_mutex.try_lock()) return;
    const MutexLock open(entry.device_mutex, std::adopt_lock);
    if (entry.device != nullptr) (void)check_open_image(entry);
    return;
  }
  const MutexLock alone(entry.files_mutex);
  UniqueLock tables(mutex);
  if (entry.changing) return;
  const std::optional<Error> before = entry.fault;
  const std::string name = entry.metadata.name;
  tables.unlock();
  const Status found = find_fault(entry, before ? Depth::kReload : depth);
  // A lack of descriptors or memory says nothing about a volume that is loaded.
  if (!found.ok() && found.error().code == Code::kBusy && depth != Depth::kReload) return;
  tables.lock();
  entry.fault = found.ok() ? std::nullopt : std::optional(found.error());
  tables.unlock();
  if (!found.ok()) {
    // The image may be a different file when it comes back.
    entry.tracker.stop_tracking();
    const MutexLock opened(entry.device_mutex);
    if (entry.cache != nullptr) entry.cache->write_back();
  }
  if (found.ok()) {
    if (before) log::info("volume.usable_again", {{"volume", name}});
  } else if (!before || before->message != found.error().message) {
    log::error(fault_event(found.error(), metadata_of(entry)),
               {{"volume", name}, {"error", found.error().message}});
  }
}

Status Catalog::Impl::check_usable(const Entry& entry) const {
  const MutexLock lock(mutex);
  if (!entry.fault) return {};
  return as_refusal(entry.fault->with_context(
      fmt::format("the volume '{}' cannot be used", entry.metadata.name)));
}

Result<std::shared_ptr<Entry>> Catalog::Impl::get_usable(std::string_view name) {
  TRY_ASSIGN(const auto entry, look_up(name));
  examine(*entry, Depth::kFiles);
  TRY(check_usable(*entry));
  return entry;
}

Error Catalog::Impl::record_open_failure(Entry& entry, const Error& error) {
  if (error.code == Code::kBusy || error.code == Code::kConflict) return error;
  if (check_usable(entry).ok()) examine(entry, Depth::kAll);
  TRY(check_usable(entry));
  const MutexLock lock(mutex);
  entry.open_problem = "the last attempt to open it failed: " + error.message;
  return as_refusal(error);
}

void Catalog::examine() {
  std::vector<std::shared_ptr<Entry>> due;
  {
    const MutexLock lock(impl_->mutex);
    const size_t first = impl_->next_examined < impl_->volumes.size() ? impl_->next_examined : 0;
    impl_->next_examined = first + kExaminedInTurn;
    size_t at = 0;
    for (const auto& [name, entry] : impl_->volumes) {
      if (entry->clients > 0 || (at >= first && at < impl_->next_examined)) due.push_back(entry);
      ++at;
    }
  }
  for (const auto& entry : due) impl_->examine(*entry, Impl::Depth::kFiles);
}

std::vector<VolumeHealth> Catalog::unhealthy() const {
  const MutexLock lock(impl_->mutex);
  std::vector<VolumeHealth> out;
  for (const auto& [name, entry] : impl_->volumes) {
    Health health = entry->health();
    if (!health.ok()) out.push_back({name, std::move(health)});
  }
  return out;
}

Result<FsckReport> Catalog::Impl::fsck(Entry& entry, FsckOptions wanted) {
  const Metadata metadata = metadata_of(entry);
  // The caller reports why the folder cannot be read.
  const auto there = files.info(folder.path(metadata.name));
  if (!there.ok() && there.error().code == Code::kBusy) return there.error();
  if (!there.ok() || !there->is_directory) return FsckReport();
  const bool identified = metadata.size_bytes != 0;
  TRY_ASSIGN(FsckReport report, fsck_volume(files, devices, folder.root(), metadata.name, wanted,
                                            identified ? &metadata : nullptr));
  const MutexLock closed(entry.device_mutex);
  fsck_served(entry, report);
  if (hooks != nullptr && identified && entry.device == nullptr) {
    report.checked.emplace_back("the files that track its snapshots");
    if (const Status sound = hooks->check_files(for_hooks(metadata)); !sound.ok()) {
      TRY_ASSIGN(const bool repaired, wanted.repair&& report.clean()
                                          ? hooks->repair_files(for_hooks(metadata))
                                          : Result<bool>(false));
      report.findings.push_back({sound.error().message, repaired});
    }
  }
  const MutexLock lock(mutex);
  if (wanted.repair && report.clean() && std::exchange(entry.flush_failed, false)) {
    report.findings.push_back(
        {fmt::format("the state 'impaired' ({}; no repair brings them back)", kFlushFailed), true});
  }
  return report;
}

Result<FsckReport> Catalog::fsck(std::string_view name, FsckOptions options) {
  if (impl_->is_in_cluster(name)) {
    return Error(Code::kUnsupported,
                 fmt::format("the volume '{}' has no files on this host: Ceph checks and repairs "
                             "its copies itself, `ceph health detail` tells what it found",
                             name));
  }
  const MutexLock change(impl_->change);
  TRY_ASSIGN(const auto entry, impl_->look_up(name));
  impl_->examine(*entry, Impl::Depth::kFiles);
  if (options.repair) TRY(impl_->begin_exclusive(*entry, name));
  auto report = impl_->fsck(*entry, options);
  if (options.repair) impl_->end_exclusive(*entry);
  impl_->examine(*entry, options.repair ? Impl::Depth::kReload : Impl::Depth::kAll);
  const MutexLock lock(impl_->mutex);
  const Health health = entry->health();
  if (report.ok() && report->clean() && !health.ok()) report->findings.push_back({health.problem});
  return report;
}

}  // namespace strata::volume
