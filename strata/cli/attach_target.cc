// Matches a name or file against the volumes, and derives a volume name for a new image.
#include "strata/cli/attach_target.h"

#include <fmt/format.h>

#include <filesystem>
#include <set>

#include "blockdev/export/host/attachment.h"
#include "blockdev/volume/catalog.h"
#include "common/base/user_input.h"
#include "common/runtime/io/posix_file_system.h"
#include "strata/base/control_client.h"
#include "strata/routes/volumes.h"

namespace strata::app {
namespace {

// "/x/My Disk.img" gives My-Disk, or My-Disk-2 if that is taken.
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

}  // namespace

Result<AttachTarget> find_attach_target(const std::string& data, const std::string& name_or_file) {
  const std::string path = host::real_path(expand_home(name_or_file));
  std::set<std::string> names;
  std::string of_file;
  io::PosixFileSystem files;
  for (const host::Attachment& one : host::AttachmentStore(files, data).all()) {
    names.insert(one.volume);
    if (one.image == path) of_file = one.volume;
  }
  const Status is_name = volume::check_volume_name(name_or_file);
  std::error_code unknown;
  if (of_file.empty() && !std::filesystem::is_regular_file(path, unknown)) {
    if (is_name.ok()) return AttachTarget{name_or_file};
    return is_name.error().with_context(
        fmt::format("there is no file {}, and no such volume", path));
  }
  if (const auto listed = call_route(data, routes::kListVolumes); listed.ok()) {
    for (const routes::Volume& one : listed->volumes) {
      names.insert(one.name);
      if (one.in_place && one.image_path == path && of_file.empty()) of_file = one.name;
    }
  }
  if (names.contains(name_or_file)) return AttachTarget{name_or_file};
  if (!of_file.empty()) return AttachTarget{of_file};
  return AttachTarget{free_name_for(path, names), path};
}

}  // namespace strata::app
