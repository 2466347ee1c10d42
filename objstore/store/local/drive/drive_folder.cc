// Locks and examines a drive's folder before it is opened, and repairs or discards its index.
#include "objstore/store/local/drive/drive_folder.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/log.h"
#include "objstore/store/local/drive/drive_error.h"
#include "objstore/store/local/drive/flipped_bits.h"
#include "objstore/store/local/drive/index.h"
#include "objstore/store/local/drive/index_check.h"
#include "objstore/store/local/drive/manifest_check.h"
#include "objstore/store/local/drive/reserve_file.h"

namespace strata::drive {

namespace {
constexpr std::string_view kLockName = "lock";

// Names that may be in a folder that counts as empty: our lock, and an identity that was being
// written when the power went.
bool counts_as_nothing(std::string_view name) {
  return name == kLockName || name == "lost+found" || name.starts_with(kIdentityName);
}

Status remove_damage_mark(io::FileSystem& files, const std::string& path) {
  Status unmarked = files.remove_file(io::join_path(path, kIndexDamagedName));
  if (!unmarked.ok() && unmarked.error().code != Code::kNotFound) return unmarked;
  return files.sync_directory(path);
}

bool is_index_good(io::FileSystem& files, const std::string& index_path) {
  if (!check_manifest(files, index_path).ok()) return false;
  IndexCache cache(kMiB);
  const auto index = Index::open_to_read(files, index_path, cache);
  return index.ok() && (*index)->verify().ok();
}
}  // namespace

Result<DriveFolder> lock_folder(io::FileSystem& unpinned, const std::string& path) {
  TRY(io::create_directories(unpinned, path));
  auto pinned = unpinned.pin(path);
  if (!pinned.ok()) return with_drive_path(pinned.error(), path);
  DriveFolder folder;
  folder.lock.folder = std::move(pinned).value();
  io::FileSystem& files = folder.lock.files();
  auto lock = files.lock(io::join_path(path, kLockName));
  if (!lock.ok()) {
    if (lock.error().code != Code::kConflict) return with_drive_path(lock.error(), path);
    return Error(Code::kConflict,
                 fmt::format("drive {} is in use by another strata process; stop it, or start this "
                             "one with another data folder",
                             path));
  }
  folder.lock.file = std::move(lock).value();
  TRY_ASSIGN(folder.lock.when_locked, files.info(path));
  auto identity = read_identity(files, path);
  if (identity.ok()) {
    folder.identity = std::move(identity).value();
    return folder;
  }
  if (identity.error().code != Code::kNotFound) {
    return with_drive_path(identity.error(), path);
  }
  TRY_ASSIGN(const std::vector<std::string> names, files.list(path));
  for (const std::string& name : names) {
    if (counts_as_nothing(name)) continue;
    return Error(Code::kInvalidArgument, kReasonForeignFolder,
                 fmt::format("drive {} is not empty (it has \"{}\") and not a drive of strata; "
                             "choose another folder or empty this one",
                             path, name));
  }
  return folder;
}

Status check_index_is_there(io::FileSystem& files, const std::string& path) {
  const auto names_in = [&](const std::string& folder) -> Result<std::vector<std::string>> {
    auto names = files.list(folder);
    if (!names.ok() && names.error().code == Code::kNotFound) return std::vector<std::string>();
    return names;
  };
  TRY_ASSIGN(const auto index, names_in(io::join_path(path, kIndexFolder)));
  if (std::ranges::count(index, "CURRENT") > 0) return {};
  // None of these is made before the index has been opened once.
  const auto holds_data = [](const std::string& name) {
    return name.ends_with(".sst") || name.ends_with(".blob") || name.ends_with(".log") ||
           segment_number(name).has_value();
  };
  TRY_ASSIGN(const auto top, names_in(path));
  TRY_ASSIGN(const auto blobs, names_in(io::join_path(path, "blobs")));
  if (blobs.empty() && std::ranges::count(top, kReserveFileName) == 0 &&
      std::ranges::none_of(index, holds_data)) {
    return {};
  }
  return Error(Code::kCorrupt, kReasonIndexDamaged,
               "it has been in use, but its index is missing (there is no index/CURRENT)");
}

bool is_index_damaged(io::FileSystem& files, const std::string& path) {
  if (files.info(io::join_path(path, kIndexDamagedName)).ok()) return true;
  const Status there = check_index_is_there(files, path);
  return !there.ok() && there.error().reason == kReasonIndexDamaged;
}

Result<size_t> repair_index(io::FileSystem& files, const std::string& path) {
  const std::string index = io::join_path(path, kIndexFolder);
  const std::vector<FlippedBit> bits = find_flipped_bits(files, index);
  TRY(correct_bits(files, bits));
  for (const FlippedBit& bit : bits) {
    log::warning("healed", {{"drive", path}, {"file", bit.path}, {"byte", bit.offset}});
  }
  if (is_index_good(files, index)) TRY(remove_damage_mark(files, path));
  return bits.size();
}

// The damage marker is removed last, so an interrupted start repeats this.
Status discard_index(io::FileSystem& files, const std::string& path) {
  const std::string index = io::join_path(path, kIndexFolder);
  TRY(io::create_directories(files, index));
  TRY_ASSIGN(const std::vector<std::string> names, files.list(index));
  for (const std::string& name : names) TRY(files.remove_file(io::join_path(index, name)));
  TRY(files.sync_directory(index));
  IndexCache cache(kMiB);
  TRY(Index::open(files, index, cache, [](const Error&) {}));  // an empty one is not a missing one
  return remove_damage_mark(files, path);
}

bool OpenFolder::has_moved() const {
  const auto there = unpinned_files().info(path());
  if (!there.ok()) {
    return there.error().code == Code::kNotFound || there.error().code == Code::kInvalidArgument;
  }
  // Stat the locked folder again, as some filesystems renumber inodes. On a dead disk that fails.
  const auto now = files().info(path());
  if (!now.ok() && now.error().code == Code::kNotFound) return true;
  const io::FileInfo& own = now.ok() ? *now : lock_.when_locked;
  return own.device != there->device || own.inode != there->inode;
}

bool OpenFolder::is_gone() const {
  if (has_moved()) return true;
  const auto identity = read_identity(files(), path());
  return !identity.ok() && identity.error().code == Code::kNotFound;
}

}  // namespace strata::drive
