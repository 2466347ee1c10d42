// Matches a name or a file with the server's volumes and the records of attachments.
#include "strata/attach/attach_target.h"

#include <fmt/format.h>

#include <cerrno>
#include <filesystem>

#include "blockdev/volume/catalog.h"
#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "common/base/wait_until.h"
#include "common/runtime/io/posix_file_system.h"
#include "strata/attach/private_server.h"
#include "strata/attach/volume_writer.h"
#include "strata/base/control_client.h"
#include "strata/base/data_folder.h"
#include "strata/routes/volumes.h"

namespace strata::app {
namespace {

bool is_made_for(const host::Attachment& record, const routes::Volume& shown,
                 const std::string& data) {
  if (!record.volume_id.empty()) return shown.id == record.volume_id;
  if (shown.in_place) return shown.image_path == record.image;
  // A copy does not name its file. On a shared server, another command may have taken the name.
  return record.is_throw_away() && PrivateServer::is_folder(data);
}

}  // namespace

std::string free_name_for(const std::string& path, const std::set<std::string>& taken) {
  constexpr size_t kStemBytesMax = volume::kNameBytesMax - 8;
  std::string stem = std::filesystem::path(path).stem().string().substr(0, kStemBytesMax);
  for (char& c : stem) {
    if (!volume::check_volume_name(std::string("a") + c).ok()) c = '-';
  }
  if (!volume::check_volume_name(stem).ok()) stem = "image";
  std::string name = stem;
  for (size_t number = 2; taken.contains(name); ++number) name = fmt::format("{}-{}", stem, number);
  return name;
}

Result<AttachTarget> find_attach_target(const std::string& data, const std::string& name_or_file,
                                        bool to_detach) {
  const std::string path = host::real_path(expand_home(name_or_file));
  std::set<std::string> names;
  std::string of_file;
  std::set<std::pair<std::string, std::string>> made_for_file;  // names and ids
  io::PosixFileSystem files;
  for (const host::Attachment& one : host::AttachmentStore(files, data).all()) {
    names.insert(one.volume);
    if (one.image != path) continue;
    of_file = one.volume;
    made_for_file.emplace(one.volume, one.volume_id);
  }
  const Status is_name = volume::check_volume_name(name_or_file);
  std::error_code unknown;
  if (of_file.empty() && !std::filesystem::is_regular_file(path, unknown)) {
    if (is_name.ok()) return AttachTarget{name_or_file};
    if (unknown == std::errc::permission_denied) return errno_error(EACCES, "looking for " + path);
    return is_name.error().with_context(
        fmt::format("there is no file {}, and no such volume", path));
  }
  if (const auto listed = call_route(data, routes::kListVolumes); listed.ok()) {
    // A record without an id has reserved the name for this file.
    if (!to_detach && !made_for_file.contains({of_file, ""})) of_file.clear();
    for (const routes::Volume& one : listed->volumes) {
      const bool is_attached = !names.insert(one.name).second;
      if (made_for_file.contains({one.name, one.id})) of_file = one.name;
      if (one.in_place && one.image_path == path && (of_file.empty() || is_attached)) {
        of_file = one.name;
      }
    }
  }
  if (names.contains(name_or_file)) return AttachTarget{name_or_file};
  if (!of_file.empty()) return AttachTarget{of_file, path};
  return AttachTarget{free_name_for(path, names), path, true};
}

Result<LockedTarget> lock_attach_target(const std::string& data, const std::string& name_or_file,
                                        bool to_detach) {
  io::PosixFileSystem files;
  const std::string folder = io::join_path(data, "attached");
  TRY(io::create_directories(files, folder));
  TRY_ASSIGN(AttachTarget target, find_attach_target(data, name_or_file, to_detach));
  // Each further round means that another command has taken or freed the name meanwhile.
  while (true) {
    const std::string name = target.volume;
    TRY_ASSIGN(FolderLock lock, FolderLock::take(fmt::format("{}/{}.busy", folder, name),
                                                 fmt::format("the volume '{}'", name)));
    TRY_ASSIGN(target, find_attach_target(data, name_or_file, to_detach));
    if (target.volume == name) return LockedTarget{target, std::move(lock)};
  }
}

std::optional<host::Attachment> attachment_record(const std::string& data,
                                                  const std::string& volume) {
  io::PosixFileSystem files;
  const auto known = host::AttachmentStore(files, data).load(volume);
  return known.ok() ? *known : std::nullopt;
}

bool has_volume_folder(const std::string& data, const std::string& name) {
  return volume::check_volume_name(name).ok() &&
         io::PosixFileSystem().info(io::join_path(volumes_path(data), name)).ok();
}

Status delete_image_volume(const std::string& data, const host::Attachment& record) {
  constexpr std::chrono::seconds kHangUpTime{2};
  // Without an id, the attach was killed while the server made the volume. That may go on still;
  // changes take turns, so this empty one waits for it.
  if (record.volume_id.empty()) (void)call_route(data, routes::kSetVolume, {record.volume, {}});
  Result<routes::Volume> now = routes::Volume();
  const auto is_idle = [&] {
    now = call_route(data, routes::kGetVolume, {record.volume});
    return !now.ok() || now->clients == 0;
  };
  (void)wait_until(is_idle, kHangUpTime);
  if (!now.ok()) return now.error().code == Code::kNotFound ? Status() : Status(now.error());
  if (!is_made_for(record, *now, data)) return {};
  if (record.is_throw_away() && !record.is_replaying() && !is_one_of(kReadOnlyLayer, now->layers)) {
    return Error(Code::kConflict, kMayHoldWritesReason,
                 "it is no longer read-only, and may hold writes that the file lacks");
  }
  TRY(call_route(data, routes::kDeleteVolume, {record.volume}));
  return {};
}

}  // namespace strata::app
