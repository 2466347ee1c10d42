// Copies volumes into an extent file, and makes new images of it.
#include "blockdev/export/registry/saved_volumes.h"

#include <fmt/format.h>

#include "blockdev/volume/snapshot/blocking_io.h"
#include "blockdev/volume/snapshot/volume_state.h"
#include "blockdev/volume/volume_folder.h"
#include "common/base/codec/text.h"
#include "common/base/escape.h"
#include "common/runtime/io/file_size.h"
#include "common/runtime/io/in_order.h"

namespace strata::exports {
namespace {

// Longer than any copy takes. The end of the copy ends the pause.
constexpr std::chrono::hours kPauseForSaving{24};
constexpr size_t kExtentNameDigits = 32;
constexpr io::OpenOptions kWriteAnew{.write = true, .create = true, .truncate = true};

Status check_one_can_be_saved(const SavedVolumeDeps& deps, const volume::VolumeInfo& one) {
  const auto refusal = [&one](Code code, std::string_view why) {
    return Error(code, fmt::format("the volume '{}' {}", one.name, why));
  };
  if (one.device) {
    return refusal(Code::kConflict,
                   "is on a device or image file of this host, which a restore must not overwrite; "
                   "delete it, or import a copy");
  }
  if (!one.health.usable())
    return refusal(Code::kConflict, "cannot be read: " + one.health.problem);
  if (!one.attachments.empty()) return refusal(Code::kConflict, "is attached; detach it first");
  if (const auto cut = deps.power.latest(one.name);
      cut.ok() && cut->state == CutRecord::State::kArmed) {
    return refusal(Code::kConflict, "has a power cut armed; cancel it first");
  }
  if (one.writer.empty()) return {};
  return refusal(Code::kBusy, "has a client that may write; disconnect it first");
}

Result<SavedVolume> save_one_volume(const SavedVolumeDeps& deps, const volume::VolumeKey& key,
                                    ExtentWriter& writer) {
  TRY_ASSIGN(const auto held, deps.catalog.hold_stored(key));
  TRY(writer.add_disk(held->device()));
  // Read after the data, since a volume may grow meanwhile.
  const volume::VolumeFolder folder(deps.files, deps.catalog_folder);
  TRY_ASSIGN(const volume::Metadata metadata, folder.read(key.name));
  SavedVolume saved{.metadata = volume::encode_metadata(metadata)};
  TRY_ASSIGN(const auto seeds,
             snapshot::VolumeState::seeds_of_copy(deps.files, folder.path(key.name)));
  for (const volume::SeedFile& seed : seeds)
    saved.seeds[seed.name] = codec::to_base64(as_text(seed.bytes));
  return saved;
}

// `fill` flushes the file and returns its checksum. remove_extent_files() clears up after a
// failure.
Result<std::string> add_extent_file(const SavedVolumeDeps& deps,
                                    const std::function<Result<std::string>(io::File&)>& fill) {
  TRY(io::create_directories(deps.files, deps.extents_folder));
  const std::string path = io::join_path(deps.extents_folder, "incoming");
  TRY_ASSIGN(const auto file, deps.files.open(path, kWriteAnew));
  TRY_ASSIGN(std::string checksum, fill(*file));
  TRY(deps.files.rename(path, io::join_path(deps.extents_folder, checksum)));
  TRY(deps.files.sync_directory(deps.extents_folder));
  return checksum;
}

Result<SavedVolumes> save_paused_volumes(const SavedVolumeDeps& deps,
                                         const std::vector<volume::VolumeKey>& keys) {
  TRY(check_volumes_can_be_saved(deps));
  SavedVolumes saved;
  TRY_ASSIGN(saved.instances, encode_instance_list(*deps.instances.now()));
  if (keys.empty() && deps.in_memory.devices().empty()) return saved;
  const auto fill = [&](io::File& file) -> Result<std::string> {
    ExtentWriter writer(file);
    for (const volume::VolumeKey& key : keys) {
      TRY_ASSIGN(saved.volumes.emplace_back(), save_one_volume(deps, key, writer));
    }
    for (const auto& [name, disk] : deps.in_memory.devices()) {
      TRY(writer.add_disk(*disk));
      saved.in_memory[name] = disk->geometry().size_bytes;
    }
    return writer.finish();
  };
  TRY_ASSIGN(saved.extents, add_extent_file(deps, fill));
  return saved;
}

Error damaged_volume_list() {
  return {Code::kCorrupt, "its list of volumes is damaged"};
}

std::string restored_image_name(size_t index) {
  return fmt::format("{}state-{}", volume::kIncomingImage, index);
}

}  // namespace

Status check_volumes_can_be_saved(const SavedVolumeDeps& deps) {
  if (const auto all = deps.machines.list(); !all.empty()) {
    return Error(
        Code::kConflict,
        fmt::format("the volume '{}' is exported to a virtual machine; end the export first",
                    all.front().volume));
  }
  if (const auto all = deps.devices.list(); !all.empty()) {
    return Error(Code::kConflict, fmt::format("the volume '{}' is attached; detach it first",
                                              all.front().record.volume));
  }
  for (const volume::VolumeInfo& one : deps.catalog.list()) TRY(check_one_can_be_saved(deps, one));
  if (deps.in_memory.has_clients()) {
    return Error(Code::kBusy, "a volume in memory has a client; disconnect it first");
  }
  return deps.snapshots.jobs().check_idle();
}

Result<SavedVolumes> save_volumes(const SavedVolumeDeps& deps) {
  // A client that connects during the copy waits.
  const std::vector<volume::VolumeKey> keys = deps.catalog.keys();
  for (const volume::VolumeKey& key : keys) deps.catalog.pause(key.name, kPauseForSaving);
  Result<SavedVolumes> saved = save_paused_volumes(deps, keys);
  for (const volume::VolumeKey& key : deps.catalog.keys()) deps.catalog.pause(key.name, {});
  return saved;
}

Status remove_extent_files(const SavedVolumeDeps& deps,
                           const std::function<Result<std::set<std::string>>()>& needed) {
  const auto names = deps.files.list(deps.extents_folder);
  if (!names.ok()) return names.error().code == Code::kNotFound ? Status() : names.error();
  if (names->empty()) return {};
  TRY_ASSIGN(const std::set<std::string> kept, needed());
  for (const std::string& name : *names) {
    if (!kept.contains(name)) TRY(deps.files.remove_file(io::join_path(deps.extents_folder, name)));
  }
  return {};
}

Result<std::unique_ptr<CheckedVolumes>> CheckedVolumes::check(SavedVolumeDeps deps,
                                                              const SavedVolumes& saved) {
  std::unique_ptr<CheckedVolumes> self(new CheckedVolumes(std::move(deps)));
  if (saved.volumes.size() > volume::kVolumesMax) return damaged_volume_list();
  std::set<std::string> names;
  std::set<std::string> ids;
  for (const SavedVolume& one : saved.volumes) {
    TRY(self->add_volume(one));
    const volume::Metadata& added = self->volumes_.back().metadata;
    if (!names.insert(added.name).second || !ids.insert(added.id).second)
      return damaged_volume_list();
  }
  const MemoryExports::Devices& disks = self->deps_.in_memory.devices();
  for (const auto& [name, size] : saved.in_memory) {
    const auto found = disks.find(name);
    if (found == disks.end() || found->second->geometry().size_bytes != size) {
      return Error(Code::kConflict, fmt::format("it needs a server with --memory-volumes {}:{}",
                                                escape_text(name), size));
    }
    self->in_memory_.push_back(found->second.get());
    self->sizes_.push_back(size);
  }
  const size_t digits = self->sizes_.empty() ? 0 : kExtentNameDigits;
  if (saved.extents.size() != digits || !codec::from_hex(saved.extents))
    return damaged_volume_list();
  self->extents_ = saved.extents;
  TRY_ASSIGN(self->instances_, decode_instance_list(as_bytes(saved.instances)));
  return self;
}

Status CheckedVolumes::add_volume(const SavedVolume& saved) {
  Volume one;
  TRY_ASSIGN(one.metadata, volume::decode_metadata(as_bytes(saved.metadata)));
  const volume::Metadata& metadata = one.metadata;
  TRY(volume::check_volume_name(metadata.name));
  if (metadata.device || metadata.growing_to != 0 || !metadata.renaming_to.empty() ||
      saved.seeds.size() > 1 + snapshot::kGenerationsMax) {
    return damaged_volume_list();
  }
  if (deps_.in_memory.devices().contains(metadata.name)) {
    return Error(
        Code::kConflict,
        fmt::format("--memory-volumes has taken the name of its volume '{}'", metadata.name));
  }
  for (const auto& [name, encoded] : saved.seeds) {
    const std::optional<std::string> content = codec::from_base64(encoded);
    if (!content) return damaged_volume_list();
    const Bytes bytes = as_bytes(*content);
    one.seeds.push_back({name, ByteVector(bytes.begin(), bytes.end())});
    if (!snapshot::VolumeState::is_seed_of_copy(one.seeds.back(), metadata.id))
      return damaged_volume_list();
  }
  sizes_.push_back(metadata.size_bytes);
  volumes_.push_back(std::move(one));
  return {};
}

CheckedVolumes::~CheckedVolumes() {
  // What stays is removed when the catalogue is next opened.
  for (size_t i = 0; i < images_; ++i) (void)deps_.files.remove_file(image_path(i));
}

std::string CheckedVolumes::image_path(size_t index) const {
  return io::join_path(deps_.catalog_folder, restored_image_name(index));
}

Status CheckedVolumes::copy_data(const ExtentSource& in, const Sink& out) const {
  const ExtentSource copying = [&](MutableBytes buffer) -> Status {
    TRY(in(buffer));
    return out(buffer);
  };
  return read_extents(copying, sizes_, extents_, [](size_t, uint64_t, Bytes) { return Status(); });
}

Status CheckedVolumes::export_data(const Sink& out) const {
  if (extents_.empty()) return {};
  TRY_ASSIGN(const auto file, deps_.files.open(io::join_path(deps_.extents_folder, extents_), {}));
  return copy_data(io::read_in_order(*file), out);
}

Status CheckedVolumes::import_data(const ExtentSource& in) const {
  if (extents_.empty()) return {};
  const auto fill = [&](io::File& file) -> Result<std::string> {
    TRY(copy_data(in, io::write_in_order(file)));
    TRY(file.sync());
    return extents_;
  };
  TRY(add_extent_file(deps_, fill));
  return {};
}

Status CheckedVolumes::visit_data(const VisitExtent& visit) const {
  if (extents_.empty()) return {};
  TRY_ASSIGN(const auto file, deps_.files.open(io::join_path(deps_.extents_folder, extents_), {}));
  return read_extents(io::read_in_order(*file), sizes_, extents_, visit);
}

Status CheckedVolumes::make_images() {
  std::unique_ptr<io::File> image;
  const auto make_up_to = [&](size_t count) -> Status {
    while (images_ < count) {
      const size_t index = images_++;
      TRY_ASSIGN(image, deps_.files.open(image_path(index), kWriteAnew));
      TRY(io::set_new_size(*image, sizes_[index]));
    }
    return {};
  };
  const VisitExtent write = [&](size_t disk, uint64_t offset, Bytes data) -> Status {
    if (disk >= volumes_.size()) return {};
    TRY(make_up_to(disk + 1));
    return image->write_at(offset, data);
  };
  TRY(visit_data(write));
  return make_up_to(volumes_.size());
}

Status CheckedVolumes::fill_memory() const {
  if (in_memory_.empty()) return {};
  std::vector<std::unique_ptr<snapshot::BlockingIo>> writers;
  for (device::BlockDevice* const disk : in_memory_) {
    TRY_ASSIGN(writers.emplace_back(), snapshot::BlockingIo::open(*disk));
  }
  return visit_data([&](size_t disk, uint64_t offset, MutableBytes data) {
    const snapshot::BlockingIo::Piece piece{offset, data};
    return disk < volumes_.size() ? Status() : writers[disk - volumes_.size()]->write({&piece, 1});
  });
}

Status CheckedVolumes::put_back() {
  // First, so that a reserved volume is never open to other machines.
  const Instances::Edit replace = [this](InstanceList& list) {
    list.instances = instances_.instances;
    list.reservations = instances_.reservations;
    return Status();
  };
  TRY(deps_.instances.update(replace));
  for (size_t i = 0; i < volumes_.size(); ++i) {
    TRY(deps_.catalog.put_back(volumes_[i].metadata, restored_image_name(i), volumes_[i].seeds));
  }
  return fill_memory();
}

}  // namespace strata::exports
