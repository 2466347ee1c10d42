// strata volume attach: chooses the server, makes a volume of an image, and attaches it.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>

#include <utility>
#include "blockdev/export/host/attachment.h"
#include "blockdev/export/host/export_content.h"
#include "blockdev/export/host/fuse_file.h"
#include "blockdev/export/qemu/image_files.h"
#include "blockdev/export/ublk/protocol.h"
#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "common/runtime/io/posix_file_system.h"
#include "strata/attach/attach.h"
#include "strata/attach/attach_target.h"
#include "strata/attach/private_server.h"
#include "strata/attach/volume_writer.h"
#include "strata/base/control_client.h"
#include "strata/base/nbd_address.h"
#include "strata/base/terminal.h"
#include "strata/cli/client_command.h"
#include "strata/cli/volume_command.h"
#include "strata/routes/volumes.h"

namespace strata::app {
namespace {

// Whether the image is one that only --writable may change.
Result<bool> is_protected_image(const VolumeArguments& arguments, const std::string& image) {
  if (arguments.writable) return false;
  const Result<image::Type> type = qemu::type_in_place(image, arguments.format);
  if (!type.ok() && type.error().code != Code::kUnsupported) return type.error();
  return !type.ok() || *type != image::Type::kRaw;
}

// A protected image gets an overlay, or else is copied. Either refuses writes: they would never
// reach the file, and detach would delete them.
Result<routes::Volume> make_volume_of(VolumeArguments arguments, host::Attachment& record) {
  const std::string file = expand_home(std::exchange(arguments.name, record.volume));
  arguments.partition = 0;
  if (!record.overlay) return create_in_place(arguments, file);
  if (!arguments.mkfs.empty()) {
    return Error(Code::kInvalidArgument,
                 fmt::format("{} is not a raw image, so it is attached read-only; for --mkfs add "
                             "--writable, or make a copy: strata volume import NAME {}",
                             file, shell_word(file)));
  }
  arguments.layers = {kReadOnlyLayer};
  arguments.overlay = true;
  Result<routes::Volume> made = create_in_place(arguments, file);
  if (made.ok() || made.error().code != Code::kUnsupported) return made;
  record.overlay = false;
  record.copy = true;
  return import_image(arguments, file);
}

// The error `no_device` with advice, unless an NBD address does all that was asked for.
Status check_address_will_do(const VolumeArguments& arguments, const Error& no_device) {
  std::vector<std::string> options;
  if (!arguments.mount.empty()) options.emplace_back("--mount");
  if (!arguments.mkfs.empty()) options.emplace_back("--mkfs");
  if (arguments.partition != 0) options.emplace_back("--partition");
  if (arguments.method != "auto") options.emplace_back("--as");
  if (options.empty()) return {};
  return Error(no_device.code, fmt::format("{}. Without {}, the image gets an NBD address instead",
                                           no_device.message, fmt::join(options, " and ")));
}

Result<host::NbdConnection> connect_to_export(const NbdAddress& server, const std::string& name) {
  TRY_ASSIGN(UniqueFd socket, server.connect());
  return host::NbdConnection::open(std::move(socket), name);
}

Result<Attached> attach_as_address(const VolumeArguments& arguments, const AttachTarget& target,
                                   const Error& no_device) {
  TRY(check_address_will_do(arguments, no_device));
  TRY(check_same_sectors(arguments, target.volume));
  const std::string& data = arguments.data;
  TRY_ASSIGN(const routes::Volume shown, call_route(data, routes::kGetVolume, {target.volume}));
  TRY(check_usable(shown));
  if (arguments.writable) TRY(check_writable(shown));
  Attached out;
  if (auto record = attachment_record(data, target.volume)) out.attachment = std::move(*record);
  out.attachment.volume = target.volume;
  out.attachment.method = host::kNoMethod;
  out.attachment.device.clear();
  out.attachment.mount.clear();
  out.attachment.read_only = arguments.read_only || !check_writable(shown).ok() ||
                             (!target.image.empty() && !arguments.writable && shown.format);
  out.already = !target.is_new;
  out.why = no_device.message;
  TRY_ASSIGN(const NbdAddress server, NbdAddress::find(data));
  out.uri = server.uri(target.volume + (out.attachment.read_only ? ":ro" : ""));
  // A volume from before may have layers that count or stall reads.
  if (!target.is_new) return out;
  TRY_ASSIGN(const auto disk, connect_to_export(server, target.volume + ":ro"));
  // A disk with a damaged partition table is attached too.
  auto found = host::containers_of_export(disk, shown.sector_bytes, out.attachment.read_only);
  if (found.ok()) out.notes = std::move(*found);
  return out;
}

Result<Attached> attach_made_volume(const VolumeArguments& arguments, const AttachTarget& target) {
  TRY(check_same_sectors(arguments, target.volume));
  io::PosixFileSystem files;
  Result<Attached> attached = attach_volume(
      files, {.data = arguments.data,
              .volume = target.volume,
              .method = arguments.method,
              .read_only = arguments.read_only,
              .mkfs = arguments.mkfs,
              .mount = expand_home(arguments.mount),
              .ublk = {.queues = arguments.attach_queues, .copy = arguments.attach_copy},
              .partition = arguments.partition,
              .writable = arguments.writable,
              .by_file = !target.image.empty()});
  if (attached.ok() || attached.error().reason != kNoDeviceReason) return attached;
  const bool is_served_already = !target.image.empty() && !target.is_new;
  if (!is_served_already && !PrivateServer::is_folder(arguments.data)) return attached;
  return attach_as_address(arguments, target, attached.error());
}

// The record comes before the volume and goes after it, so that detach finds what a kill leaves.
Result<Attached> attach_new_image(const VolumeArguments& arguments, const AttachTarget& target) {
  io::PosixFileSystem files;
  host::AttachmentStore store(files, arguments.data);
  host::Attachment record;
  record.volume = target.volume;
  record.method = host::kNoMethod;
  record.image = target.image;
  TRY_ASSIGN(record.overlay, is_protected_image(arguments, target.image));
  record.read_only = record.overlay;
  TRY(store.save(record));
  Result<Attached> attached = [&]() -> Result<Attached> {
    TRY_ASSIGN(const routes::Volume made, make_volume_of(arguments, record));
    record.volume_id = made.id;
    TRY(store.save(record));
    return attach_made_volume(arguments, target);
  }();
  if (attached.ok()) return attached;
  const auto left = attachment_record(arguments.data, target.volume);
  if (left && left->method == host::kNoMethod && delete_image_volume(arguments.data, record).ok()) {
    (void)store.forget(target.volume);
  }
  return attached;
}

Result<Attached> attach_on_server(const VolumeArguments& arguments) {
  TRY_ASSIGN(LockedTarget target, lock_attach_target(arguments.data, arguments.name, false));
  const auto record = attachment_record(arguments.data, target.volume);
  if (record && record->volume_id.empty() && record->image == target.image) {
    // A killed attach did not finish making the volume.
    TRY(delete_image_volume(arguments.data, *record));
    target.is_new = true;
  }
  if (target.is_new) return attach_new_image(arguments, target);
  TRY_ASSIGN(Attached attached, attach_made_volume(arguments, target));
  if (attached.attachment.copy) {
    attached.notes.emplace_back(
        "the copy is from an earlier attach; for a new one, detach it first");
  }
  return attached;
}

Result<Attached> attach_privately(VolumeArguments arguments, const std::string& data) {
  TRY_ASSIGN(const auto server, PrivateServer::open(data));
  arguments.data = data;
  Status ready = server->start();
  if (ready.ok() && !arguments.mount.empty()) {
    ready = server->note_mount_point(expand_home(arguments.mount));
  }
  Result<Attached> attached = ready.ok() ? attach_on_server(arguments) : ready.error();
  if (attached.ok()) {
    attached->data = data;
  } else if (const Result<std::string> stays = server->retire(); !stays.ok()) {
    print_note(stays.error().message);
  }
  return attached;
}

// A running server gets the image only if it can become a device. As a mere export it would be open
// to every local user, on the server's NBD port.
Result<Attached> attach_anywhere(const VolumeArguments& arguments, const AttachTarget& target) {
  const auto running = call_route(arguments.data, routes::kListVolumes);
  const Status device = check_device_possible(arguments.method);
  if (!target.is_new) {
    if (!running.ok() && target.image.empty()) {
      return running.error().with_context(
          fmt::format("{} is no image file, and a volume needs its server", arguments.name));
    }
    if (!running.ok()) return running.error();
    if (device.ok() || target.image.empty()) return attach_on_server(arguments);
    return attach_as_address(arguments, target, device.error());
  }
  if (!device.ok()) TRY(check_address_will_do(arguments, device.error()));
  if (device.ok() && running.ok() && !PrivateServer::is_folder(arguments.data)) {
    Result<Attached> attached = attach_on_server(arguments);
    // Only the server finds out whether it may use ublk.
    if (attached.ok() || attached.error().reason != kNoDeviceReason) return attached;
  }
  TRY_ASSIGN(const std::string data, PrivateServer::folder_for(target.image));
  return attach_privately(arguments, data);
}

void note_why_read_only(const host::Attachment& now) {
  if (now.overlay) {
    print_note(
        fmt::format("this is a read-only copy-on-write view of {}; to change the file, "
                    "attach it with --writable",
                    now.image));
  } else if (now.copy) {
    print_note(
        fmt::format("{} cannot be served in place, so a read-only copy of it is attached; "
                    "to write, attach the volume that `strata volume import NAME {}` makes",
                    now.image, shell_word(now.image)));
  }
}

ExitCode report_attached(const VolumeArguments& arguments, const Result<Attached>& attached) {
  if (!attached.ok()) {
    const Status alone = PrivateServer::check_not_of_other_user(arguments.name);
    if (!alone.ok()) print_note(alone.error().message);
    return report_failure(attached.error());
  }
  const host::Attachment& now = attached->attachment;
  if (arguments.json) {
    print_json(codec::write_json(*attached));
  } else if (attached->uri) {
    print_exact(*attached->uri + "\n");
    print_note(
        fmt::format("volume {} has this {}NBD address, for QEMU, nbdcopy or fio, but no "
                    "device: {}",
                    now.volume, now.read_only ? "read-only " : "", attached->why));
    print_note("the host's root, with FUSE and loop devices, would add a block device and --mount");
  } else {
    print_exact(attached->partition_device.value_or(now.device) + "\n");
    print_note(fmt::format("volume {} is {}{} by {} ({}){}", now.volume, now.device,
                           now.read_only ? ", read-only," : "", now.method, attached->why,
                           now.mount.empty() ? "" : ", mounted on " + now.mount));
  }
  if (!arguments.read_only) note_why_read_only(now);
  if (attached->data && !arguments.json) {
    print_note(
        "it has a private server until detach; for layers, power cuts and snapshots, give "
        "those commands --data " +
        shell_word(*attached->data) +
        (now.is_throw_away() ? ", and keep --layer read-only among the layers" : ""));
  }
  for (const std::string& note : attached->notes) print_note(note);
  return ExitCode::kOk;
}

ExitCode attach(const VolumeArguments& arguments) {
  const Result<std::string> data = PrivateServer::find(arguments.data, arguments.name);
  if (!data.ok()) return report_usage(data.error());
  if (!data->empty()) return report_attached(arguments, attach_privately(arguments, *data));
  const Result<AttachTarget> target = find_attach_target(arguments.data, arguments.name, false);
  if (!target.ok()) return report_usage(target.error());
  return report_attached(arguments, attach_anywhere(arguments, *target));
}

Status serve_export(const VolumeArguments& arguments) {
  TRY_ASSIGN(const NbdAddress server, NbdAddress::find(arguments.data));
  TRY_ASSIGN(const auto disk, connect_to_export(server, arguments.name));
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
  on->add_flag("--no-zero-copy", group.arguments->attach_copy, "With ublk: turn zero-copy off");
  on->add_flag("--read-only", group.arguments->read_only,
               "Attach read-only, so that others can attach it too");
  on->add_flag("--writable", group.arguments->writable,
               "Write into the image file, whatever its format")
      ->excludes("--read-only");
  on->add_option("--mkfs", group.arguments->mkfs,
                 "Make a filesystem, if the volume is blank: ext4, xfs")
      ->transform(one_of({"ext4", "xfs"}));
  on->add_option("--mount", group.arguments->mount, "Mount it on this empty folder")
      ->type_name("DIR");
  add_partition(*on, group.arguments, "Print, format and mount this partition, not the whole disk");
  add_sector_size(*on, group.arguments);
  add_image_format(*on, group.arguments);
  add_self_contained(*on, group.arguments);
  on->footer(
      "An image needs no running server. Unless it is raw, it is read-only without --writable.\n"
      "Without root, an image gets an NBD address instead of a device.");
  CLI::App* off =
      group.add("detach", "Unmount and detach a volume (needs sudo if attaching did)", run_detach);
  add_attach_target(*off, group.arguments);
  // An internal subcommand of attach, hidden from the help.
  CLI::App* file = group.add(host::kServeFileAction, "Show an export as a file", serve_file);
  file->group("");
  file->add_option("EXPORT", group.arguments->name)->required();
  file->add_option("FILE", group.arguments->other)->required();
}

}  // namespace strata::app
