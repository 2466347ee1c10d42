// strata volume detach: undoes an attach, with the volume and the server that it made for an image.
#include <fmt/format.h>

#include "blockdev/device/guard/in_use.h"
#include "blockdev/export/host/attachment.h"
#include "common/runtime/io/posix_file_system.h"
#include "strata/attach/attach.h"
#include "strata/attach/attach_target.h"
#include "strata/attach/private_server.h"
#include "strata/base/control_client.h"
#include "strata/base/terminal.h"
#include "strata/cli/client_command.h"
#include "strata/cli/volume_command.h"
#include "strata/routes/volumes.h"

namespace strata::app {
namespace {

struct Detached {
  std::string volume;
  bool was_attached = false;
  std::vector<std::string> notes{};  // on what stays, or may be lost
  JSON_FIELDS(Detached, volume, was_attached, omit_empty(notes))
};

// The volume of an image is deleted, and its state with it, so this is the last chance to tell.
bool may_have_lost_writes(const std::string& data, const host::Attachment& record) {
  if (record.image.empty() || record.is_throw_away()) return false;
  const auto shown = call_route(data, routes::kGetVolume, {record.volume});
  return shown.ok() && shown->problem && !shown->read_only.value_or(false);
}

Result<Detached> detach_on_server(const std::string& data, const std::string& name_or_file) {
  TRY_ASSIGN(const LockedTarget target, lock_attach_target(data, name_or_file, true));
  io::PosixFileSystem files;
  const auto record = attachment_record(data, target.volume);
  Detached out{target.volume};
  if (record && may_have_lost_writes(data, *record)) {
    out.notes.push_back(fmt::format(
        "the volume had failed, so {} may lack writes that were not flushed", record->image));
  }
  TRY_ASSIGN(out.was_attached, detach_volume(files, data, target.volume));
  if (!record || record->image.empty()) return out;
  if (const Status deleted = delete_image_volume(data, *record); !deleted.ok()) {
    // Nobody else looks after a private server, so the record stays for the next detach.
    const bool is_private = PrivateServer::is_folder(data);
    if (is_private && deleted.error().reason != kMayHoldWritesReason) {
      return deleted.error().with_context(record->image + " is served until the next detach");
    }
    out.notes.push_back(fmt::format("{} {} until `strata volume delete {}{}`: {}", record->image,
                                    record->copy ? "has a copy that stays" : "stays locked",
                                    target.volume, is_private ? " --data " + shell_word(data) : "",
                                    deleted.error().message));
  }
  TRY(host::AttachmentStore(files, data).forget(target.volume));
  return out;
}

Result<Detached> detach_privately(const std::string& data, const std::string& name_or_file) {
  TRY_ASSIGN(const auto server, PrivateServer::open(data));
  Detached out{free_name_for(name_or_file, {})};
  // A file that is gone is no target, but may have left a server.
  if (server->has_served() && find_attach_target(data, name_or_file, true).ok()) {
    // The device goes even if a killed server does not start again.
    if (const Status started = server->start(); !started.ok()) print_note(started.error().message);
    TRY_ASSIGN(out, detach_on_server(data, name_or_file));
  }
  TRY_ASSIGN(std::string stays, server->retire());
  if (!stays.empty()) out.notes.push_back(std::move(stays));
  return out;
}

Result<Detached> detach_target(const VolumeArguments& arguments, const AttachTarget& target) {
  Detached out{target.volume};
  // Where nothing was ever attached, no data folder must appear.
  const auto records = io::PosixFileSystem().info(io::join_path(arguments.data, "attached"));
  if (records.ok() || records.error().code != Code::kNotFound) {
    TRY_ASSIGN(out, detach_on_server(arguments.data, arguments.name));
  }
  if (out.was_attached) return out;
  // A mistyped name, or what another user has attached, must not look safe to use elsewhere.
  const auto there = call_route(arguments.data, routes::kGetVolume, {target.volume});
  if (there.ok()) return out;
  TRY(PrivateServer::check_not_of_other_user(arguments.name));
  if (target.image.empty() && there.error().code == Code::kNotFound) return there.error();
  if (target.is_new && guard::is_locked(target.image)) {
    out.notes.push_back(target.image +
                        " is locked by a program; if that is a Strata server, give its --data");
  }
  return out;
}

// After root has taken away a device that it had made on its user's private server.
Status retire_as_owner(const VolumeArguments& arguments, Detached& done) {
  TRY(PrivateServer::become_owner(arguments.data, arguments.name));
  if (!PrivateServer::is_folder(arguments.data)) return {};
  TRY_ASSIGN(const auto server, PrivateServer::open(host::real_path(arguments.data)));
  TRY_ASSIGN(std::string stays, server->retire());
  if (!stays.empty()) done.notes.push_back(std::move(stays));
  return {};
}

ExitCode report_detached(const VolumeArguments& arguments, const Result<Detached>& done) {
  if (!done.ok()) return report_failure(done.error());
  print_json_or(arguments, *done,
                done->was_attached ? lines("volume {} is detached\n", done->volume)
                                   : lines("volume {} was not attached\n", arguments.name));
  for (const std::string& note : done->notes) print_note(note);
  return ExitCode::kOk;
}

}  // namespace

ExitCode run_detach(const VolumeArguments& arguments) {
  const Status owner = PrivateServer::become_owner(arguments.data, arguments.name);
  if (!owner.ok()) return report_failure(owner.error());
  const Result<std::string> data = PrivateServer::find(arguments.data, arguments.name);
  if (!data.ok()) return report_usage(data.error());
  if (!data->empty()) return report_detached(arguments, detach_privately(*data, arguments.name));
  const Result<AttachTarget> target = find_attach_target(arguments.data, arguments.name, true);
  if (!target.ok()) return report_usage(target.error());
  Result<Detached> done = detach_target(arguments, *target);
  if (done.ok() && done->was_attached) {
    const Status retired = retire_as_owner(arguments, *done);
    if (!retired.ok()) done->notes.push_back(retired.error().message);
  }
  return report_detached(arguments, done);
}

}  // namespace strata::app
