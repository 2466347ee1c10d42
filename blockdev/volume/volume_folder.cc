// Creates, removes, grows and renames volume folders, and recovers them after a crash.
#include "blockdev/volume/volume_folder.h"

#include <fmt/format.h>

#include <utility>

#include "blockdev/volume/catalog.h"
#include "common/base/log.h"
#include "common/runtime/io/file_size.h"

namespace strata::volume {
namespace {

constexpr std::string_view kImage = "image";
constexpr std::string_view kMetadataFile = "metadata";
constexpr std::string_view kCreating = ".creating-";
constexpr std::string_view kRemoving = ".removing-";
// Every filesystem supports files of this size, so no probe is needed.
constexpr uint64_t kSizeAnywhere = 2 * kGiB - 1;

}  // namespace

std::string VolumeFolder::path(std::string_view name) const {
  return io::join_path(root_, name);
}

std::string VolumeFolder::image_path(std::string_view name) const {
  return io::join_path(path(name), kImage);
}

std::string VolumeFolder::metadata_path(std::string_view name) const {
  return io::join_path(path(name), kMetadataFile);
}

Status VolumeFolder::create(const Metadata& metadata, const std::vector<SeedFile>& seeds,
                            const std::string& incoming) const {
  const std::string made = io::join_path(root_, std::string(kCreating) + metadata.id);
  const std::string folder = io::join_path(root_, metadata.name);
  TRY(files_.create_directory(made));
  Status done = fill(made, metadata, seeds, incoming);
  if (done.ok()) done = files_.rename(made, folder);
  if (!done.ok()) {
    // What cannot be removed now is removed at the next open.
    (void)remove_tree(made);
    return done;
  }
  done = files_.sync_directory(root_);
  if (!done.ok() && files_.rename(folder, made).ok()) (void)remove_tree(made);
  return done;
}

Status VolumeFolder::make_image(const std::string& path, uint64_t size_bytes) const {
  TRY_ASSIGN(auto image, files_.open(path, {.write = true, .create = true, .exclusive = true}));
  TRY(io::set_new_size(*image, size_bytes));
  return image->sync();
}

Status VolumeFolder::take_image(const std::string& incoming, const std::string& path,
                                uint64_t size_bytes) const {
  TRY(files_.rename(io::join_path(root_, incoming), path));
  TRY_ASSIGN(auto image, files_.open(path, {.write = true}));
  TRY_ASSIGN(const uint64_t now, image->size());
  if (now > size_bytes) {
    return Error(
        Code::kInvalidArgument, "volume_size",
        fmt::format("the image has {} bytes, more than the {} of the volume", now, size_bytes));
  }
  TRY(image->truncate(size_bytes));
  return image->sync();
}

Status VolumeFolder::check_size_fits(uint64_t size_bytes) const {
  if (size_bytes <= kSizeAnywhere) return {};
  const std::string path = io::join_path(root_, std::string(kIncomingImage) + "size");
  Status fits = make_image(path, size_bytes);
  Status removed = files_.remove_file(path);
  return fits.ok() ? removed : fits;
}

Status VolumeFolder::fill(const std::string& folder, const Metadata& metadata,
                          const std::vector<SeedFile>& seeds, const std::string& incoming) const {
  {
    io::OpenOptions options{.write = true, .create = true, .exclusive = true};
    const std::string image = io::join_path(folder, kImage);
    if (!incoming.empty()) {
      TRY(take_image(incoming, image, metadata.size_bytes));
    } else if (!metadata.device) {
      TRY(make_image(image, metadata.size_bytes));
    }
    TRY_ASSIGN(auto file, files_.open(io::join_path(folder, kMetadataFile), options));
    TRY(file->write_at(0, as_bytes(encode_metadata(metadata))));
    TRY(file->sync());
    for (const SeedFile& seed : seeds) {
      TRY_ASSIGN(auto extra, files_.open(io::join_path(folder, seed.name), options));
      TRY(extra->write_at(0, seed.bytes));
      TRY(extra->sync());
    }
  }
  return files_.sync_directory(folder);
}

Status VolumeFolder::remove(const Metadata& metadata) const {
  const std::string folder = io::join_path(root_, metadata.name);
  const std::string dying = io::join_path(root_, std::string(kRemoving) + metadata.id);
  if (const Status moved = files_.rename(folder, dying); !moved.ok()) {
    return moved.error().code == Code::kNotFound ? Status() : moved;
  }
  Status flushed = files_.sync_directory(root_);
  if (!flushed.ok()) {
    // The removal may not be durable, so undo it.
    (void)files_.rename(dying, folder);
    return flushed;
  }
  const Status emptied = remove_tree(dying);
  if (!emptied.ok()) {
    log::warning("volume.remove_unfinished",
                 {{"volume", metadata.name},
                  {"error", emptied.error().message},
                  {"advice", "its space is given back at the next start"}});
  }
  return {};
}

Status VolumeFolder::store(const Metadata& metadata) const {
  return io::write_file_atomic(files_, metadata_path(metadata.name),
                               as_bytes(encode_metadata(metadata)));
}

Status VolumeFolder::set_image_size(std::string_view name, uint64_t size_bytes) const {
  TRY_ASSIGN(auto image, files_.open(image_path(name), {.write = true}));
  TRY(image->truncate(size_bytes));
  return image->sync();
}

Result<Metadata> VolumeFolder::grow(const Metadata& metadata, uint64_t size_bytes) const {
  Metadata changed = metadata;
  if (metadata.device) {
    // The device already has the capacity.
    changed.size_bytes = size_bytes;
    TRY(store(changed));
    return changed;
  }
  TRY(check_size_fits(size_bytes));
  changed.growing_to = size_bytes;
  TRY(store(changed));
  Status done = set_image_size(metadata.name, size_bytes);
  changed.growing_to = 0;
  changed.size_bytes = size_bytes;
  if (done.ok()) done = store(changed);
  if (done.ok()) return changed;
  // No client has seen the new size, so roll back. If that fails, the next open finishes it.
  if (set_image_size(metadata.name, metadata.size_bytes).ok()) (void)store(metadata);
  return done.error();
}

Result<Metadata> VolumeFolder::rename(const Metadata& metadata, const std::string& name) const {
  const std::string from = io::join_path(root_, metadata.name);
  const std::string to = io::join_path(root_, name);
  Metadata changed = metadata;
  changed.renaming_to = name;
  TRY(store(changed));
  Status done = files_.rename(from, to);
  if (done.ok()) {
    done = files_.sync_directory(root_);
    changed.renaming_to.clear();
    changed.name = name;
    if (done.ok()) done = store(changed);
    if (done.ok()) return changed;
    if (!files_.rename(to, from).ok() || !files_.sync_directory(root_).ok()) return done.error();
  }
  (void)store(metadata);
  return done.error();
}

Status VolumeFolder::remove_tree(const std::string& folder) const {
  TRY_ASSIGN(const auto names, files_.list(folder));
  for (const std::string& name : names) {
    TRY(files_.remove_file(io::join_path(folder, name)));
  }
  TRY(files_.remove_directory(folder));
  return files_.sync_directory(root_);
}

Result<std::vector<std::string>> VolumeFolder::open_all() const {
  TRY(io::create_directories(files_, root_));
  // Make the visible renames durable before relying on them.
  TRY(files_.sync_directory(root_));
  TRY_ASSIGN(const auto names, files_.list(root_));
  std::vector<std::string> all;
  for (const std::string& name : names) {
    const std::string path = io::join_path(root_, name);
    const bool incoming = name.starts_with(kIncomingImage);
    if (incoming || name.starts_with(kCreating) || name.starts_with(kRemoving)) {
      const Status removed = incoming ? files_.remove_file(path) : remove_tree(path);
      if (removed.ok()) {
        log::info("volume.leftover_removed", {{"folder", name}});
      } else {
        log::warning("volume.leftover_stays", {{"path", path}, {"error", removed.error().message}});
      }
      continue;
    }
    // An entry that cannot be examined may be a volume, so its name stays reserved.
    const auto info = files_.info(path);
    if ((info.ok() && !info->is_directory) || !check_volume_name(name).ok()) {
      log::warning("volume.unknown_entry", {{"path", path}});
      continue;
    }
    if (all.size() == kVolumesMax) {
      return Error(Code::kTooLarge, fmt::format("{} holds more than {} volumes; move some away",
                                                root_, kVolumesMax));
    }
    all.push_back(name);
  }
  return all;
}

Result<Metadata> VolumeFolder::read(const std::string& name) const {
  const std::string file = metadata_path(name);
  const auto bytes = io::read_file(files_, file, kMetadataBytesMax);
  auto decoded = bytes.ok() ? decode_metadata(*bytes) : Result<Metadata>(bytes.error());
  if (decoded.ok()) return decoded;
  if (const auto info = files_.info(path(name));
      !info.ok() && info.error().code == Code::kNotFound) {
    return Error(Code::kNotFound,
                 fmt::format("the folder {} is gone; mount its disk or put it back, or delete the "
                             "volume",
                             path(name)));
  }
  Error error = bytes.ok() ? decoded.error().with_context(file) : bytes.error();
  const Code code = error.code;
  if (code != Code::kCorrupt && code != Code::kNotFound && code != Code::kTooLarge) return error;
  return Error(Code::kCorrupt, "volume_metadata",
               fmt::format("{}; try `strata volume fsck {} --repair`, or restore the file from a "
                           "backup",
                           error.message, name));
}

Result<Metadata> VolumeFolder::recover(const std::string& name) const {
  TRY_ASSIGN(Metadata metadata, read(name));
  const std::string file = metadata_path(name);
  // Left by a change that was interrupted before it committed.
  const std::string temporary = file + std::string(io::kTemporarySuffix);
  if (files_.info(temporary).ok()) TRY(files_.remove_file(temporary));
  if (metadata.growing_to != 0 || !metadata.renaming_to.empty()) {
    TRY_ASSIGN(metadata, finish_change(name, metadata));
  }
  if (metadata.name == name) return metadata;
  return Error(Code::kCorrupt, "volume_metadata",
               fmt::format("{}: it belongs to the volume '{}'; give the folder its name back", file,
                           metadata.name));
}

Status VolumeFolder::check_image(const Metadata& metadata) const {
  const std::string file = image_path(metadata.name);
  const auto image = files_.open(file, {.write = true});
  if (!image.ok() && image.error().code == Code::kNotFound) {
    return Error(Code::kNotFound,
                 fmt::format("the image {} is gone; put it back, or delete the volume", file));
  }
  if (!image.ok()) return image.error();
  TRY_ASSIGN(const uint64_t size, (*image)->size());
  if (size == metadata.size_bytes) return {};
  return Error(Code::kCorrupt, "volume_image",
               fmt::format("{} is {} bytes long and should be {}; see `strata volume fsck {}`",
                           file, size, metadata.size_bytes, metadata.name));
}

Result<Metadata> VolumeFolder::finish_change(const std::string& name, Metadata metadata) const {
  if (metadata.growing_to != 0) {
    const auto image = files_.info(image_path(name));
    // Any other size is damage, which the caller finds.
    if (!image.ok() || image->size_bytes < metadata.size_bytes ||
        image->size_bytes > metadata.growing_to || metadata.name != name) {
      return metadata;
    }
    TRY(set_image_size(name, metadata.growing_to));
    metadata.size_bytes = std::exchange(metadata.growing_to, 0);
  } else if (metadata.renaming_to == name) {
    metadata.name = std::exchange(metadata.renaming_to, {});
  } else if (metadata.name == name) {
    metadata.renaming_to.clear();  // the folder had not been renamed
  } else {
    return metadata;  // renamed by somebody else, which the caller finds
  }
  TRY(store(metadata));
  log::info("volume.change_finished", {{"volume", metadata.name}});
  return metadata;
}

}  // namespace strata::volume
