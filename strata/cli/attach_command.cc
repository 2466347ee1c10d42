// strata volume attach and detach.
#include <fmt/format.h>

#include <CLI/CLI.hpp>

#include "blockdev/export/host/fuse_file.h"
#include "blockdev/export/ublk/protocol.h"
#include "common/base/user_input.h"
#include "common/runtime/io/posix_file_system.h"
#include "strata/attach/attach.h"
#include "strata/base/control_client.h"
#include "strata/base/nbd_address.h"
#include "strata/base/terminal.h"
#include "strata/cli/attach_target.h"
#include "strata/cli/client_command.h"
#include "strata/cli/volume_command.h"

namespace strata::app {
namespace {

// A volume that is created for an image file is deleted again if the attach fails.
Result<Attached> attach_target(VolumeArguments arguments, const AttachTarget& target) {
  arguments.name = target.volume;
  const bool makes = !target.new_image.empty();
  if (makes) TRY(create_in_place(arguments, target.new_image));
  io::PosixFileSystem files;
  Result<Attached> attached = attach_volume(
      files, {.data = arguments.data,
              .volume = arguments.name,
              .method = arguments.method,
              .read_only = arguments.read_only,
              .mkfs = arguments.mkfs,
              .mount = expand_home(arguments.mount),
              .ublk = {.queues = arguments.attach_queues, .copy = arguments.attach_copy},
              .image = target.new_image});
  if (makes && !attached.ok()) {
    (void)call_route(arguments.data, routes::kDeleteVolume, {arguments.name});
  }
  return attached;
}

ExitCode attach(const VolumeArguments& arguments) {
  const Result<AttachTarget> target = find_attach_target(arguments.data, arguments.name);
  if (!target.ok()) return report_usage(target.error());
  const Result<Attached> attached = attach_target(arguments, *target);
  if (!attached.ok()) return report(attached.error());
  const host::Attachment& now = attached->attachment;
  if (arguments.json) return print_json(codec::write_json(*attached));
  print_exact(now.device + "\n");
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
  if (now.id == known.volume_id) TRY(call_route(data, routes::kDeleteVolume, {known.volume}));
  return {};
}

ExitCode detach(const VolumeArguments& arguments) {
  const Result<AttachTarget> target = find_attach_target(arguments.data, arguments.name);
  if (!target.ok()) return report_usage(target.error());
  io::PosixFileSystem files;
  const auto known = host::AttachmentStore(files, arguments.data).load(target->volume);
  const auto detached = detach_volume(files, arguments.data, target->volume);
  if (!detached.ok()) return report(detached.error());
  print_json_or(arguments, Detached{target->volume, *detached},
                lines("volume {} {}\n", target->new_image.empty() ? target->volume : arguments.name,
                      *detached ? "is detached" : "was not attached"));
  if (!known.ok() || !*known || (*known)->image.empty()) return ExitCode::kOk;
  // The volume was made for the file. Deleting it releases the file.
  const Status deleted = delete_image_volume(arguments.data, **known);
  if (!deleted.ok() && deleted.error().code != Code::kNotFound) {
    print_note(fmt::format("{} stays locked until `strata volume delete {}`: {}", (*known)->image,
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
  return served.ok() ? ExitCode::kOk : report(served.error());
}

void add_attach_target(CLI::App& action, const SharedVolumeArguments& arguments) {
  action.add_option("NAME", arguments->name, "Name of the volume, or a raw image file")->required();
}

}  // namespace

void add_attach_actions(CLI::App& command, const SharedVolumeArguments& arguments,
                        CommandAction& chosen) {
  CLI::App* on = add_action(command, "attach",
                            "Make a volume or a raw image a block device (as root, but for ublk)",
                            arguments, chosen, attach);
  add_attach_target(*on, arguments);
  on->add_option("--as", arguments->method, "auto, ublk, nbd, or fuse (with a loop device)")
      ->transform(one_of({"auto", "ublk", "nbd", "fuse"}));
  on->add_option("--queues", arguments->attach_queues, "Queues of a ublk device")
      ->check(CLI::Range(1U, uint32_t{ublk::kQueuesMax}));
  on->add_flag("--no-zero-copy", arguments->attach_copy, "Of ublk: copy data in any case");
  on->add_flag("--read-only", arguments->read_only, "Attach for reading; many may");
  on->add_option("--mkfs", arguments->mkfs, "Make a filesystem, if the volume is blank: ext4, xfs")
      ->transform(one_of({"ext4", "xfs"}));
  on->add_option("--mount", arguments->mount, "Mount it on this empty folder")->type_name("DIR");
  CLI::App* off = add_action(command, "detach", "Undo an attach, its mount too (as root)",
                             arguments, chosen, detach);
  add_attach_target(*off, arguments);
  // An internal subcommand of attach, hidden from the help.
  CLI::App* file = add_action(command, host::kServeFileAction, "Show an export as a file",
                              arguments, chosen, serve_file);
  file->group("");
  file->add_option("EXPORT", arguments->name)->required();
  file->add_option("FILE", arguments->other)->required();
}

}  // namespace strata::app
