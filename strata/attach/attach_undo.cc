// AttachJob: undoing an attach.
#include "strata/attach/attach_job.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>

#include <algorithm>

#include "blockdev/export/host/command.h"
#include "blockdev/export/host/device_use.h"
#include "blockdev/export/host/partition_node.h"
#include "common/base/strings.h"
#include "common/base/wait_until.h"
#include "strata/attach/helper_process.h"
#include "strata/base/control_client.h"
#include "strata/base/data_folder.h"
#include "strata/routes/exports.h"

namespace strata::app {
namespace {

constexpr std::chrono::seconds kUndoTime{20};
// A tracer stops a process again and again, but only for a moment.
constexpr std::chrono::seconds kStoppedTime{2};
// For programs that are ending because their files fail.
constexpr std::chrono::seconds kLeaveMountTime{5};

// A loop device cannot be forced away from under a program, and a lazy unmount would only hide
// which program that is.
Status wait_for_users_to_leave(const std::string& loop) {
  std::vector<std::string> users;
  const auto have_left = [&] { return (users = host::filesystem_users_of(loop)).empty(); };
  if (wait_until(have_left, kLeaveMountTime)) return {};
  const std::vector<std::string> points = host::mounts_of(loop);
  return Error(Code::kConflict,
               fmt::format("{} is still in use by {}; end that, and try again",
                           points.empty() ? "the filesystem on " + loop : host::joined(points),
                           host::joined(users)));
}

}  // namespace

Status AttachJob::undo(bool force) {
  if (known_ && known_->method == host::kNoMethod) return finish_undo();
  if (known_ && known_->method == "ublk") {
    TRY(undo_ublk(force));
    return finish_undo();
  }
  TRY_ASSIGN(const UniqueFd held, force ? fail_lost_requests() : Result<UniqueFd>(UniqueFd()));
  // A server that did not respond to the caller may have gone on since. Its device works then.
  if (force && !made_here_ && has_noted_connection()) force = !host::is_readable(known_->device);
  // Each step below would block on a stopped FUSE process, and a dead device has nothing to lose.
  if (const pid_t stopped = force ? stopped_file_server() : 0; stopped != 0) kill(stopped, SIGKILL);
  const std::string disk = store_.disk_path(volume_);
  std::vector<std::string> devices = host::loops_over(disk);
  for (const std::string& loop : devices) {
    if (force) TRY(wait_for_users_to_leave(loop));
  }
  for (const std::string& loop : devices) TRY(unmount_recorded(loop, force));
  // A loop device that was made in another mount namespace does not show the file's path.
  if (devices.empty() && owns_recorded_device(force)) {
    TRY(unmount_recorded(known_->device, force));
    if (known_->method == "nbd") devices.push_back(known_->device);
  }
  for (const std::string& device : devices) TRY(release_device(device, force));
  // An attach that did not get as far as a device may have started a process that has yet to mount.
  if (known_ && known_->device.empty())
    TRY(end_processes_logging_to(store_.log_path(volume_), SIGKILL));
  TRY(unmount_served_file());
  TRY(wait_for_file_server());
  if (known_) end_connections();
  return finish_undo();
}

Status AttachJob::finish_undo() {
  // A note that stays matches no later connection.
  (void)files_.remove_file(connection_note_path());
  if (known_ && !known_->image.empty()) {
    TRY(store_.remove_served_file(volume_));
    known_->mount.clear();
    known_->partition = 0;
    TRY(save_undone(*known_));
  } else {
    TRY(store_.forget(volume_));
  }
  known_.reset();
  return {};
}

Status AttachJob::save_undone(host::Attachment undone) {
  undone.method = host::kNoMethod;
  undone.device.clear();
  return store_.save(undone);
}

void AttachJob::keep_for_later(host::Attachment undone) {
  if (known_ || (undone.mount.empty() && undone.image.empty())) return;
  // The caller reports the error of its attach.
  (void)save_undone(std::move(undone));
}

// Where no note decides: a broken attachment's device cannot be read. If it can, its number has
// gone to another disk, as after a reboot.
bool AttachJob::owns_recorded_device(bool force) const {
  if (!known_ || known_->device.empty()) return false;
  return made_here_ || !force || has_noted_connection() || !host::is_readable(known_->device);
}

Result<bool> AttachJob::is_connection_lost() const {
  Result<bool> lost = false;
  // A server that starts, stops or is stopped holds its lock, and does not respond.
  const auto is_known = [&] {
    const auto shown = call_route(data_, routes::kGetVolume, {volume_}, kUndoTime);
    if (shown.ok() || shown.error().code == Code::kNotFound) {
      lost = !shown.ok() || !connected(*shown);
    } else if (shown.error().code != Code::kClosed) {
      lost = shown.error();
    } else if (!is_data_folder(files_, data_)) {
      lost = false;  // locking would make the file, which a server that is not root cannot open
    } else if (files_.lock(server_lock_path(data_)).ok()) {
      lost = true;
    } else {
      return false;
    }
    return true;
  };
  if (wait_until(is_known, kUndoTime)) return lost;
  // Another program holds the lock, such as a backup.
  if (!has_running_server(files_, data_)) return false;
  return Error(Code::kBusy, "the server runs, but does not respond; the volume stays attached");
}

// The kernel waits without end for requests that a dead connection has not answered. So does
// umount, a read if they fill the queue, and even an open, which may flush the device.
Result<UniqueFd> AttachJob::fail_lost_requests() {
  if (!has_noted_connection()) return UniqueFd();
  TRY_ASSIGN(const bool lost, is_connection_lost());
  if (!lost) return UniqueFd();
  TRY(check_nothing_mounted_over(known_->device));
  // Those two may have taken long.
  if (!has_noted_connection()) return UniqueFd();
  TRY(host::run_command({"nbd-client", "-d", known_->device}));
  UniqueFd held(open(known_->device.c_str(), O_RDONLY | O_CLOEXEC));
  if (!has_noted_connection()) held.reset();
  return held;
}

Status AttachJob::unmount_recorded(const std::string& device, bool force) {
  TRY(check_nothing_mounted_over(device));
  if (!known_ || !is_one_of(known_->mount, host::mounts_of(device))) return {};
  return unmount(device, known_->mount, force);
}

host::MountTest AttachJob::is_broken_volume() {
  return [this](const auto& mount) {
    return std::ranges::any_of(store_.all(), [&](const host::Attachment& other) {
      if (other.device.empty() || !host::is_mount_on(other.device)(mount)) return false;
      // A read would block on these two, and both can continue.
      if (other.method == "ublk" && !server_responds()) return false;
      const pid_t process = file_server_of(store_.disk_path(other.volume));
      return (process == 0 || !is_process_stopped(process)) && !host::is_readable(other.device);
    });
  };
}

Status AttachJob::check_nothing_mounted_over(const std::string& device) {
  const Status clear = host::check_no_foreign_mount(host::is_mount_on(device), is_broken_volume());
  if (clear.ok()) return {};
  return Error(Code::kConflict, clear.error().message + ". The volume stays attached");
}

Status AttachJob::unmount_dead(const std::string& device) {
  const host::MountTest is_own = host::is_mount_on(device);
  TRY(check_nothing_mounted_over(device));
  // A mount that stays keeps its device, which the caller reports.
  for (const std::string& point : host::mounts_of(device)) {
    (void)host::unmount_lazily(point, is_own, is_broken_volume());
  }
  return {};
}

Status AttachJob::unmount_served_file() {
  const std::string disk = store_.disk_path(volume_);
  if (host::leads_to(disk, host::is_served_file)) (void)host::run_command({"umount", disk});
  TRY(host::unmount_lazily(disk, host::is_served_file));
  // A mount namespace that began later has a copy of the mount, which ends only with the file.
  if (!host::is_mounted(disk)) return store_.remove_served_file(volume_);
  return Error(Code::kConflict, fmt::format("{} is still a mount point; unmount it first", disk));
}

Status AttachJob::unmount(const std::string& device, const std::string& folder, bool force) {
  const host::MountTest is_own = host::is_mount_on(device);
  if (!host::leads_to(folder, is_own)) return {};
  const auto tried = host::run_command({"umount", folder});
  if (force) (void)host::unmount_lazily(folder, is_own, is_broken_volume());
  if (!host::leads_to(folder, is_own)) return {};
  const auto holders = host::holders_of(folder);
  return Error(
      Code::kConflict,
      fmt::format(
          "{} is in use{}{}; the volume stays attached", folder, holders.empty() ? "" : " by ",
          holders.empty() ? (tried.ok() ? ": " + tried->errors : "") : host::joined(holders)));
}

Status AttachJob::undo_ublk(bool force) {
  TRY_ASSIGN(const std::string device, find_ublk(files_, data_, volume_));
  if (device.empty()) return {};
  if (!force) {
    TRY(unmount_recorded(device, false));
    TRY(host::check_unused(device, true));
    return release_ublk(files_, data_, volume_, false);
  }
  TRY(check_nothing_mounted_over(device));
  // I/O on a device without a server blocks, and continues when the server is back.
  if (const Status unused = host::check_unused(device, false); !unused.ok() && !server_responds()) {
    return Error(Code::kConflict,
                 fmt::format("{}. It waits for the server: start that, and it goes on",
                             unused.error().message));
  }
  // After a power cut the device is served, with errors. It cannot be flushed, and the kernel keeps
  // it while it is mounted.
  const auto shown = call_route(data_, routes::kGetVolume, {volume_});
  if (shown.ok() && connected(*shown)) {
    for (const std::string& point : host::mounts_of(device)) TRY(unmount(device, point, false));
    TRY(host::check_unused(device, true));
    return release_ublk(files_, data_, volume_, true);
  }
  Status gone = release_ublk(files_, data_, volume_, false);
  if (!gone.ok() && gone.error().code == Code::kConflict) {
    gone = release_ublk(files_, data_, volume_, true);
  }
  TRY(std::move(gone));
  // Unmount last: while the dead device existed, umount would have blocked on it.
  return unmount_dead(device);
}

bool AttachJob::server_responds() const {
  return call_route(data_, routes::kListUblk).ok();
}

Status AttachJob::release_device(const std::string& device, bool force) {
  if (!force) TRY(host::check_unused(device, true));
  TRY(unmount_dead(device));
  host::forget_partitions(device);
  if (device.starts_with("/dev/nbd")) {
    TRY(host::run_command({"nbd-client", "-d", device}));
    return {};
  }
  (void)host::run_command({"blockdev", "--flushbufs", device});
  TRY(host::run_command({"losetup", "--detach", device}));
  const std::string disk = store_.disk_path(volume_);
  if (wait_until([&] { return host::loops_over(disk).empty(); }, kUndoTime)) return {};
  TRY(host::check_unused(device, false));
  return Error(Code::kConflict, fmt::format("{} is still in use, but not by anything that is seen "
                                            "from here, as a mount in a container",
                                            device));
}

Status AttachJob::wait_for_file_server() {
  const std::string disk = store_.disk_path(volume_);
  const auto gone = [&] { return file_server_of(disk) == 0; };
  if (wait_until(gone, kUndoTime)) return {};
  const pid_t process = file_server_of(disk);
  if (process != 0) kill(process, SIGKILL);
  if (wait_until(gone, kUndoTime)) return {};
  return Error(Code::kTimeout,
               fmt::format("process {}, which serves the file, does not end", process));
}

pid_t AttachJob::stopped_file_server() const {
  const pid_t process = file_server_of(store_.disk_path(volume_));
  const auto runs = [process] { return !is_process_stopped(process); };
  return process == 0 || wait_until(runs, kStoppedTime) ? 0 : process;
}

// Errors are ignored. Without a server there are no connections. If a hung disk holds their
// requests, the server admits no other writer, so an attachment without a device need not be kept.
void AttachJob::end_connections() const {
  (void)call_route(data_, routes::kEndAttachment, {volume_, known_->token});
}

}  // namespace strata::app
