// strata volume attach and detach.
#include <fmt/format.h>

#include <CLI/CLI.hpp>

#include <filesystem>
#include <set>
#include <utility>
#include "blockdev/export/host/attachment.h"
#include "blockdev/export/host/fuse_file.h"
#include "blockdev/export/host/image_source.h"
#include "blockdev/export/ublk/protocol.h"
#include "blockdev/volume/catalog.h"
#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "common/runtime/io/posix_file_system.h"
#include "strata/attach/attach.h"
#include "strata/attach/attach_job.h"
#include "strata/base/control_client.h"
#include "strata/base/nbd_address.h"
#include "strata/base/terminal.h"
#include "strata/cli/client_command.h"
#include "strata/cli/volume_command.h"
#include "strata/routes/volumes.h"

namespace strata::app {
namespace {

constexpr const char* kReadOnlyLayer = "read-only";

// The argument of attach and detach: a volume name or an image file.
struct AttachTarget {
  std::string volume;
  // The real path of the file if no volume is made of it yet; `volume` is then a free name for it.
  std::string new_image = {};
};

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

// A volume wins over a file of the same name. Needs no server for attached volumes.
// kInvalidArgument if the argument is neither a file nor a valid name. to_detach: a file also
// stands for an attachment whose volume has been deleted.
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
    if (!to_detach) of_file.clear();
    for (const routes::Volume& one : listed->volumes) {
      const bool is_attached = !names.insert(one.name).second;
      if (made_for_file.contains({one.name, one.id})) of_file = one.name;
      if (one.in_place && one.image_path == path && (of_file.empty() || is_attached)) {
        of_file = one.name;
      }
    }
  }
  if (names.contains(name_or_file)) return AttachTarget{name_or_file};
  if (!of_file.empty()) return AttachTarget{of_file};
  return AttachTarget{free_name_for(path, names), path};
}

// Only a raw image can be served in place. Any other is copied, and the copy refuses writes: they
// would never reach the file, and detach would delete them. True if it made a copy.
Result<bool> make_volume_of(VolumeArguments arguments, const std::string& file) {
  const Status raw = host::check_raw_image(host::real_path(file), arguments.format);
  if (raw.ok() || raw.error().code != Code::kUnsupported) {
    TRY(create_in_place(arguments, file));
    return false;
  }
  if (!arguments.mkfs.empty()) {
    return Error(
        Code::kInvalidArgument,
        fmt::format("{0} is not a raw image, so it is attached read-only; for --mkfs make a "
                    "volume of it: strata volume import NAME {1}",
                    file, shell_word(file)));
  }
  // Find out before a long copy whether it can be attached at all.
  std::string why;
  TRY_ASSIGN(const std::string method, choose_method(arguments.method, why));
  TRY(check_attach_rights(method));
  arguments.partition = 0;
  arguments.layers = {kReadOnlyLayer};
  TRY(import_image(arguments, file));
  return true;
}

// A volume that is created for an image file is deleted again if the attach fails.
Result<Attached> attach_target(VolumeArguments arguments, const AttachTarget& target) {
  const std::string file = expand_home(std::exchange(arguments.name, target.volume));
  const bool makes = !target.new_image.empty();
  if (!makes) TRY(check_same_sectors(arguments));
  TRY_ASSIGN(const bool copy, makes ? make_volume_of(arguments, file) : false);
  io::PosixFileSystem files;
  Result<Attached> attached = attach_volume(
      files, {.data = arguments.data,
              .volume = arguments.name,
              .method = arguments.method,
              .read_only = arguments.read_only,
              .mkfs = arguments.mkfs,
              .mount = expand_home(arguments.mount),
              .ublk = {.queues = arguments.attach_queues, .copy = arguments.attach_copy},
              .image = target.new_image,
              .copy = copy,
              .partition = arguments.partition});
  if (makes && !attached.ok()) {
    (void)call_route(arguments.data, routes::kDeleteVolume, {arguments.name});
  }
  return attached;
}

ExitCode attach(const VolumeArguments& arguments) {
  const Result<AttachTarget> target = find_attach_target(arguments.data, arguments.name, false);
  if (!target.ok()) return report_usage(target.error());
  const Result<Attached> attached = attach_target(arguments, *target);
  if (!attached.ok()) return report_failure(attached.error());
  const host::Attachment& now = attached->attachment;
  if (now.copy && !arguments.read_only) {
    print_note(
        fmt::format("{0} is not a raw image, so a read-only copy of it is attached; to write, "
                    "attach the volume that `strata volume import NAME {1}` makes",
                    now.image, shell_word(now.image)));
  }
  if (now.copy && target->new_image.empty()) {
    print_note("the copy is from an earlier attach; for a new one, detach it first");
  }
  if (arguments.json) return print_json(codec::write_json(*attached));
  print_exact(attached->partition_device.value_or(now.device) + "\n");
  print_note(fmt::format("volume {} is {}{} by {} ({}){}", now.volume, now.device,
                         now.read_only ? ", read-only," : "", now.method, attached->why,
                         now.mount.empty() ? "" : ", mounted on " + now.mount));
  return ExitCode::kOk;
}

struct Detached {
  std::string volume;
  bool was_attached = false;
  JSON_FIELDS(Detached, volume, was_attached)
};

Status delete_image_volume(const std::string& data, const host::Attachment& known) {
  TRY_ASSIGN(const routes::Volume now, call_route(data, routes::kGetVolume, {known.volume}));
  if (now.id != known.volume_id) return {};
  if (known.copy && !is_one_of(kReadOnlyLayer, now.layers)) {
    return Error(Code::kConflict,
                 "it is no longer read-only, and may hold writes that the file lacks");
  }
  TRY(call_route(data, routes::kDeleteVolume, {known.volume}));
  return {};
}

ExitCode detach(const VolumeArguments& arguments) {
  const Result<AttachTarget> target = find_attach_target(arguments.data, arguments.name, true);
  if (!target.ok()) return report_usage(target.error());
  io::PosixFileSystem files;
  const auto known = host::AttachmentStore(files, arguments.data).load(target->volume);
  const auto detached = detach_volume(files, arguments.data, target->volume);
  if (!detached.ok()) return report_failure(detached.error());
  // A mistyped name must not look like a volume that is safe to use elsewhere.
  if (!*detached && target->new_image.empty() && known.ok() && !*known) {
    const auto there = call_route(arguments.data, routes::kGetVolume, {target->volume});
    if (!there.ok() && there.error().code == Code::kNotFound) return report(there.error());
  }
  print_json_or(arguments, Detached{target->volume, *detached},
                lines("volume {} {}\n", target->new_image.empty() ? target->volume : arguments.name,
                      *detached ? "is detached" : "was not attached"));
  if (!known.ok() || !*known || (*known)->image.empty()) return ExitCode::kOk;
  // The volume was made for the file. Deleting it releases the file.
  const Status deleted = delete_image_volume(arguments.data, **known);
  if (!deleted.ok() && deleted.error().code != Code::kNotFound) {
    print_note(fmt::format("{} {} until `strata volume delete {}`: {}", (*known)->image,
                           (*known)->copy ? "has a copy that stays" : "stays locked",
                           target->volume, deleted.error().message));
  }
  return ExitCode::kOk;
}

Status serve_export(const VolumeArguments& arguments) {
  TRY_ASSIGN(const NbdAddress server, NbdAddress::find(arguments.data));
  TRY_ASSIGN(UniqueFd socket, server.connect());
  TRY_ASSIGN(const host::NbdConnection disk,
             host::NbdConnection::open(std::move(socket), arguments.name));
  return host::serve_as_file(disk, arguments.other);
}

ExitCode serve_file(const VolumeArguments& arguments) {
  const Status served = serve_export(arguments);
  return served.ok() ? ExitCode::kOk : report_failure(served.error());
}

void add_attach_target(CLI::App& action, const SharedVolumeArguments& arguments) {
  action.add_option("NAME", arguments->name, "Name of the volume, or an image file")->required();
}

}  // namespace

void add_attach_actions(const CommandGroup<VolumeArguments>& group) {
  CLI::App* on = group.add(
      "attach", "Make a volume or an image a block device (needs sudo, except with ublk)", attach);
  add_attach_target(*on, group.arguments);
  on->add_option("--as", group.arguments->method, "auto, ublk, nbd, or fuse (with a loop device)")
      ->transform(one_of({"auto", "ublk", "nbd", "fuse"}));
  on->add_option("--queues", group.arguments->attach_queues, "Queues of a ublk device")
      ->check(CLI::Range(1U, uint32_t{ublk::kQueuesMax}));
  on->add_flag("--no-zero-copy", group.arguments->attach_copy, "Of ublk: copy data in any case");
  on->add_flag("--read-only", group.arguments->read_only,
               "Attach read-only, so that others can attach it too");
  on->add_option("--mkfs", group.arguments->mkfs,
                 "Make a filesystem, if the volume is blank: ext4, xfs")
      ->transform(one_of({"ext4", "xfs"}));
  on->add_option("--mount", group.arguments->mount, "Mount it on this empty folder")
      ->type_name("DIR");
  add_partition(*on, group.arguments, "Print, format and mount this partition, not the whole disk");
  add_sector_size(*on, group.arguments);
  add_image_format(*on, group.arguments);
  add_self_contained(*on, group.arguments);
  on->footer("A raw image is attached in place. Of any other image, a copy is attached read-only.");
  CLI::App* off = group.add("detach", "Undo an attach and its mount (needs sudo)", detach);
  add_attach_target(*off, group.arguments);
  // An internal subcommand of attach, hidden from the help.
  CLI::App* file = group.add(host::kServeFileAction, "Show an export as a file", serve_file);
  file->group("");
  file->add_option("EXPORT", group.arguments->name)->required();
  file->add_option("FILE", group.arguments->other)->required();
}

}  // namespace strata::app
