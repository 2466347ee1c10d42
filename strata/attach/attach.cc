// The sequence of an attach (connect, mkfs, mount) and a detach, and reports on attachments.
#include "strata/attach/attach.h"

#include <fmt/format.h>

#include <algorithm>

#include "blockdev/device/guard/in_use.h"
#include "blockdev/export/host/blank.h"
#include "blockdev/export/host/command.h"
#include "blockdev/export/host/device_use.h"
#include "blockdev/export/host/partition_node.h"
#include "blockdev/volume/export_name.h"
#include "common/base/codec/text.h"
#include "common/base/random.h"
#include "common/base/strings.h"
#include "strata/attach/attach_job.h"
#include "strata/attach/volume_writer.h"
#include "strata/base/control_client.h"

namespace strata::app {
namespace {

// A request, with what the volume's record adds to it.
struct AttachPlan : AttachRequest {
  std::string image = {};  // these three as in host::Attachment
  bool copy = false;
  bool overlay = false;
  host::Journal journal = host::Journal::kMayIgnore;
};

Status check_same(const host::Attachment& known, const AttachRequest& request) {
  if (known.read_only != request.read_only) {
    return Error(Code::kConflict,
                 fmt::format("the volume '{}' is attached {} as {}; detach it first", known.volume,
                             known.read_only ? "read-only" : "for writing", known.device));
  }
  if (!request.mount.empty() && !known.mount.empty() && known.mount != request.mount) {
    return Error(Code::kConflict, fmt::format("the volume '{}' is mounted on {} already",
                                              known.volume, known.mount));
  }
  if (!request.mkfs.empty() && !known.mount.empty()) {
    return Error(Code::kConflict, fmt::format("the volume '{}' has a filesystem, mounted on {}; "
                                              "leave out --mkfs",
                                              known.volume, known.mount));
  }
  return {};
}

// Creates the filesystem and mounts it, if the request says so.
Status equip(AttachJob& job, Attached& attached, const AttachPlan& request,
             uint64_t allocated_bytes) {
  host::Attachment& attachment = attached.attachment;
  if (Status fits = host::check_table_fits(attachment.device); !fits.ok()) {
    if (request.partition != 0) return fits;
    attached.notes.push_back(fits.error().message);
  }
  if (request.partition != 0) {
    TRY_ASSIGN(attached.partition_device,
               host::partition_node(attachment.device, request.partition));
  }
  const std::string device = attached.partition_device.value_or(attachment.device);
  if (!request.mkfs.empty()) {
    TRY(host::check_blank(device, allocated_bytes));
    if (attached.already) TRY(guard::check_not_in_use(device, device, guard::Use::kWrite));
    // Force the block size that suits volumes, which mkfs would not choose for a small filesystem.
    // It works with smaller sectors too.
    const std::vector<std::string> blocks = request.mkfs == "xfs"
                                                ? std::vector<std::string>{"-s", "size=4096"}
                                                : std::vector<std::string>{"-b", "4096"};
    TRY(host::run_or_fail({"mkfs." + request.mkfs, "-q", blocks.front(), blocks.back(), device},
                          std::chrono::minutes(10)));
  }
  if (request.mount.empty()) return {};
  if (attachment.mount != request.mount) {
    attachment.partition = request.partition;
    TRY_ASSIGN(std::string note, job.mount(attachment, device, request.mount, request.journal));
    if (!note.empty()) attached.notes.push_back(std::move(note));
    return {};
  }
  if (request.partition == 0 || is_one_of(request.mount, host::mounts_of(device))) return {};
  return Error(Code::kConflict,
               fmt::format("another partition of the volume '{}' is mounted on {}; "
                           "detach it first",
                           attachment.volume, request.mount));
}

// A killed server or program left a dead attachment. It is made again, with the same mount.
void take_over(const host::Attachment& dead, AttachRequest& request) {
  if (request.mount.empty() && request.mkfs.empty()) request.mount = dead.mount;
  if (request.partition == 0 && request.mount == dead.mount) request.partition = dead.partition;
}

Status check_no_writer(const AttachRequest& request) {
  if (request.read_only) return {};
  TRY_ASSIGN(const std::string writer, writer_of(request.data, request.volume));
  if (writer.empty()) return {};
  return Error(Code::kConflict,
               fmt::format("the volume '{}' is in use for writing by {}; disconnect it, or attach "
                           "with --read-only",
                           request.volume, writer));
}

Result<Attached> attach_anew(AttachJob& job, const AttachPlan& request,
                             const routes::Volume& volume) {
  Attached out;
  TRY_ASSIGN(const std::string method, choose_method(request.method, out.why));
  TRY(check_attach_rights(method));
  TRY(check_no_writer(request));
  out.attachment = {.volume = request.volume,
                    .volume_id = volume.id,
                    .token = codec::to_hex(SystemRandom().bytes(volume::kTokenBytes / 2)),
                    .method = method,
                    .read_only = request.read_only,
                    .device = {},
                    .mount = {},
                    .image = request.image,
                    .copy = request.copy,
                    .overlay = request.overlay};
  Status done = job.connect(out.attachment, request.ublk, volume.sector_bytes, out.why);
  const bool refused = !done.ok() && (done.error().code == Code::kUnsupported ||
                                      done.error().code == Code::kPermissionDenied);
  if (refused && request.method == "auto" && method == "ublk") {
    const Result<std::string> next = choose_method("auto", out.why, done.error().message);
    done = next.ok() ? check_attach_rights(*next) : next.error();
    if (done.ok()) {
      out.attachment.method = *next;
      done = job.connect(out.attachment, request.ublk, volume.sector_bytes, out.why);
    }
  }
  if (done.ok()) done = equip(job, out, request, volume.allocated_bytes);
  if (done.ok()) return out;
  // Undo a failed attach completely.
  job.remember(out.attachment);
  (void)job.undo(true);
  return done.error();
}

Result<Attached> attach_or_equip(AttachJob& job, AttachPlan& request,
                                 const routes::Volume& volume) {
  TRY_ASSIGN(const bool alive, job.alive(volume));
  if (alive) {
    Attached out;
    out.attachment = *job.known();
    out.already = true;
    out.why = "it was attached already";
    // The user may have unmounted what the record names.
    if (!is_one_of(out.attachment.mount, host::mounts_of(out.attachment.device))) {
      out.attachment.mount.clear();
    }
    TRY(check_same(out.attachment, request));
    TRY(equip(job, out, request, volume.allocated_bytes));
    return out;
  }
  const std::optional<host::Attachment> dead = job.known();
  if (dead) {
    // The record may be of a deleted volume of this name.
    if (dead->volume_id == volume.id) take_over(*dead, request);
    TRY(job.undo(true));
  }
  Result<Attached> made = attach_anew(job, request, volume);
  if (!made.ok() && dead) job.keep_for_later(*dead);
  return made;
}

Status set_volume_layers(const AttachRequest& request, std::vector<std::string> layers) {
  TRY(call_route(request.data, routes::kSetVolume,
                 {request.volume, {.layers = std::move(layers)}}));
  return {};
}

// Makes a throw-away volume read-only again. layers: those that it is to have.
Status end_replay(AttachJob& job, const AttachRequest& request, host::Attachment record,
                  const std::vector<std::string>& layers) {
  TRY(set_volume_layers(request, layers));
  record.read_only = true;
  return job.save_undone(std::move(record));
}

// The kernel replays a journal even for a read-only mount, if the device takes writes. So the
// volume is mounted once on such a device, which the user never gets.
Status replay_journal(AttachJob& job, AttachPlan request, host::Attachment record,
                      const routes::Volume& volume) {
  request.read_only = record.read_only = false;
  TRY(job.save_undone(record));
  std::vector<std::string> writable = volume.layers;
  std::erase(writable, kReadOnlyLayer);
  TRY(set_volume_layers(request, std::move(writable)));
  // If this fails, the mount that follows says so.
  if (const Result<Attached> mounted = attach_anew(job, request, volume); mounted.ok()) {
    job.remember(mounted->attachment);
  }
  if (job.known()) TRY(job.undo(false));
  return end_replay(job, request, std::move(record), volume.layers);
}

Result<Attached> attach_throw_away(AttachJob& job, AttachPlan& request, routes::Volume volume) {
  const host::Attachment record = *job.known();
  if (record.is_replaying()) {
    // That attach was killed.
    take_over(record, request);
    TRY(job.undo(true));
    if (!is_one_of(kReadOnlyLayer, volume.layers))
      volume.layers.insert(volume.layers.begin(), kReadOnlyLayer);
    TRY(end_replay(job, request, record, volume.layers));
  }
  // Without that layer the volume is the user's, and may hold the user's writes.
  if (!is_one_of(kReadOnlyLayer, volume.layers)) return attach_or_equip(job, request, volume);
  request.journal = host::Journal::kRequired;
  Result<Attached> attached = attach_or_equip(job, request, volume);
  if (attached.ok() || attached.error().reason != host::kNeedsReplayReason) return attached;
  // The device of an earlier attach stays if it is in use.
  if (!job.known() || job.undo(false).ok()) TRY(replay_journal(job, request, record, volume));
  request.journal = host::Journal::kMayIgnore;
  return attach_or_equip(job, request, volume);
}

}  // namespace

Result<Attached> attach_volume(io::FileSystem& files, const AttachRequest& given) {
  AttachPlan request{given};
  if (!request.mount.empty()) request.mount = host::real_path(request.mount);
  AttachJob job(files, request.data, request.volume);
  TRY(job.begin());
  TRY_ASSIGN(const routes::Volume volume,
             call_route(request.data, routes::kGetVolume, {request.volume}));
  TRY(check_usable(volume));
  // The record may be of a deleted volume of this name. With its image, detach would delete ours.
  if (job.known() && job.known()->volume_id == volume.id) {
    request.image = job.known()->image;
    request.copy = job.known()->copy;
    request.overlay = job.known()->overlay;
  }
  const bool throw_away = request.copy || request.overlay;
  if (request.writable && throw_away) {
    return Error(Code::kConflict, request.image + " is attached read-only; detach it first");
  }
  if (request.writable) TRY(check_writable(volume));
  const bool is_protected = request.by_file && volume.format && !request.writable;
  request.read_only =
      request.read_only || throw_away || is_protected || volume.read_only.value_or(false);
  if (request.read_only && !request.mkfs.empty()) {
    return Error(Code::kInvalidArgument, "a filesystem cannot be made read-only");
  }
  TRY_ASSIGN(Attached out, throw_away ? attach_throw_away(job, request, volume)
                                      : attach_or_equip(job, request, volume));
  for (std::string& note : host::unopened_containers(out.attachment.device, request.read_only)) {
    out.notes.push_back(std::move(note));
  }
  // The stored record goes on saying how the device was attached.
  if (!request.mount.empty() && host::is_mounted_read_only(request.mount)) {
    out.attachment.read_only = true;
  }
  return out;
}

std::string broken_attachment(io::FileSystem& files, const std::string& data,
                              const volume::VolumeInfo& volume) {
  host::AttachmentStore store(files, data);
  const auto known = store.load(volume.name);
  if (!known.ok() && volume.attachments.empty()) {
    // Earlier versions kept the record for root alone. The kernel tells of a loop device anyway.
    const std::vector<std::string> loops = host::loops_over(store.disk_path(volume.name));
    if (loops.empty()) return {};
    return fmt::format(
        "its attachment as {} is broken: it lost its connection to the server; mend it "
        "with `strata volume attach {}`",
        host::joined(loops), volume.name);
  }
  if (!known.ok() || !*known) return {};
  const host::Attachment& one = **known;
  const bool connected = std::ranges::count(volume.attachments, volume::short_token(one.token)) > 0;
  if (connected || one.device.empty() || one.method == "ublk" || one.volume_id != volume.id) {
    return {};
  }
  return fmt::format(
      "its attachment as {}{} is broken: it lost its connection to the server; mend it with "
      "`strata volume attach {}{}`",
      one.device, one.mount.empty() ? "" : " on " + one.mount, volume.name,
      one.read_only ? " --read-only" : "");
}

std::vector<VolumeInUse> attached_in_use(io::FileSystem& files, const std::string& data) {
  std::vector<VolumeInUse> out;
  for (const host::Attachment& one : host::AttachmentStore(files, data).all()) {
    if (one.device.empty()) continue;
    const std::vector<std::string> points = host::mounts_of(one.device);
    const Status unused = host::check_unused(one.device, false);
    if (unused.ok()) continue;
    out.push_back(
        {.volume = one.volume,
         .device = one.device,
         .use = points.empty() ? unused.error().message : "mounted on " + host::joined(points),
         .advice = one.method == "ublk"
                       ? "whoever uses it waits until the server is started again"
                       : fmt::format("what was not flushed is lost, and its device fails until "
                                     "`strata volume attach {0}` is called after the next start; "
                                     "before a stop: strata volume detach {0}",
                                     one.volume)});
  }
  return out;
}

Result<bool> detach_volume(io::FileSystem& files, const std::string& data,
                           const std::string& volume) {
  AttachJob job(files, data, volume);
  TRY(job.begin());
  if (!job.known()) return false;
  const auto shown = call_route(data, routes::kGetVolume, {volume});
  // A server that is only busy still serves the device: that is no reason to force it away.
  if (!shown.ok() && shown.error().code != Code::kClosed && shown.error().code != Code::kNotFound) {
    return shown.error();
  }
  TRY_ASSIGN(const bool alive, shown.ok() ? job.alive(*shown) : Result<bool>(false));
  TRY(job.undo(!alive));
  return true;
}

}  // namespace strata::app
