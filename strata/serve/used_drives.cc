// Reads and writes DATA/drives.used, and refuses a start on the mount points of missing drives.
#include "strata/serve/used_drives.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "common/base/log.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "strata/serve/block_server.h"

namespace strata::app {
namespace {

// By the absolute path of a drive: the inode of its parent, or 0.
using UsedDrives = std::map<std::string, uint64_t>;

std::string used_drives_file(const Runtime& runtime) {
  return io::join_path(runtime.options.data, "drives.used");
}

UsedDrives parse_used_drives(std::string_view text) {
  UsedDrives used;
  for (const std::string_view line : split(text, '\n')) {
    const size_t space = line.find(' ');
    if (space == std::string_view::npos) continue;
    used.emplace(line.substr(space + 1), parse_u64(line.substr(0, space)).value_or(0));
  }
  return used;
}

bool holds_no_drive(io::FileSystem& files, const std::string& path) {
  const auto lacks = [&](std::string_view name) {
    const Result<io::FileInfo> info = files.info(io::join_path(path, name));
    return !info.ok() && info.error().code == Code::kNotFound;
  };
  return lacks("identity") && lacks("identity.copy");
}

// Whether the folder was removed on purpose: it is gone, and the folder that held it is still
// there. Without that folder's inode, one that has other entries is taken for the same.
bool was_removed(io::FileSystem& files, const std::string& path, std::optional<uint64_t> parent) {
  if (files.info(path).ok()) return false;
  if (parent) {
    const Result<io::FileInfo> info = files.info(io::parent_path(path));
    return info.ok() && info->inode == *parent;
  }
  const auto names = files.list(io::parent_path(path));
  return names.ok() && !names->empty();
}

}  // namespace

Status check_drives_are_mounted(Runtime& runtime) {
  io::FileSystem& files = runtime.files;
  const std::vector<std::string> paths = runtime.drive_list->paths();
  const auto is_empty = [&](const std::string& path) { return holds_no_drive(files, path); };
  if (runtime.options.temporary || !std::ranges::all_of(paths, is_empty)) return {};
  const std::string file = used_drives_file(runtime);
  const Result<ByteVector> text = io::read_file(files, file, kDriveListBytesMax);
  if (text.ok() && text->empty()) return {};
  // Older programs kept no such file: any drive may have been used with a used data folder.
  if (!text.ok() && !files.info(io::join_path(runtime.options.data, kServerIdFile)).ok()) return {};
  const UsedDrives used = text.ok() ? parse_used_drives(as_text(*text)) : UsedDrives();
  const std::vector<std::string> added = runtime.drive_list->added();
  for (const std::string& given : paths) {
    const std::string path = absolute_path(given);
    const auto known = used.find(path);
    if (known == used.end() && text.ok() && !is_one_of(path, added)) continue;
    const auto parent = known == used.end() ? std::nullopt : std::optional(known->second);
    if (was_removed(files, path, parent)) continue;
    return Error(Code::kIo,
                 fmt::format("drive {} is empty or missing, like all others, but the data folder "
                             "was used with drives before: mount them. To begin anew without their "
                             "objects, users and snapshots, run `truncate -s 0 {}`",
                             given, file));
  }
  return {};
}

void note_used_drives(Runtime& runtime) {
  io::FileSystem& files = runtime.files;
  const std::vector<std::string> paths = runtime.drive_list->paths();
  if (runtime.options.temporary) return;
  const std::string file = used_drives_file(runtime);
  const Result<ByteVector> before = io::read_file(files, file, kDriveListBytesMax);
  if (before.ok() && paths.empty()) return;  // a start on Ceph says nothing about the drives
  const UsedDrives earlier = before.ok() ? parse_used_drives(as_text(*before)) : UsedDrives();
  std::string text;
  for (const std::string& given : paths) {
    const std::string path = absolute_path(given);
    const Result<io::FileInfo> own = files.info(path);
    const Result<io::FileInfo> parent = files.info(io::parent_path(path));
    uint64_t inode = own.ok() && parent.ok() && own->device == parent->device ? parent->inode : 0;
    // The folder of a drive that is missing now says nothing about its disk.
    if (holds_no_drive(files, path)) inode = earlier.contains(path) ? earlier.at(path) : 0;
    text += fmt::format("{} {}\n", inode, path);
  }
  if (before.ok() && as_text(*before) == text) return;
  const Status written = io::write_file_atomic(files, file, as_bytes(text));
  if (!written.ok()) log::warning("data.drives_used", {{"error", written.error().to_string()}});
}

}  // namespace strata::app
