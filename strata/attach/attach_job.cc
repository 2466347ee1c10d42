// AttachJob: making the device, and mounting it.
#include "strata/attach/attach_job.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "blockdev/export/host/command.h"
#include "blockdev/export/host/device_content.h"
#include "blockdev/export/host/device_use.h"
#include "blockdev/volume/export_name.h"
#include "common/base/unique_fd.h"
#include "common/base/wait_until.h"
#include "common/runtime/io/posix_file_system.h"
#include "strata/attach/attach.h"
#include "strata/attach/helper_process.h"
#include "strata/base/comparison_package.h"
#include "strata/base/control_client.h"
#include "strata/base/terminal.h"

namespace strata::app {
namespace {

namespace fs = std::filesystem;

constexpr std::chrono::seconds kConnectTime{20};
// On Ceph, the lock of a server that has died lasts 30 seconds. A cloud's attach has 50 in all.
constexpr std::chrono::seconds kOpenVolumeTime{45};
constexpr std::chrono::seconds kInheritedLockTime{5};
constexpr int kNbdDevices = 16;

// The boot, and the process that connected the NBD device. Empty if the device is free. The inode
// of the data folder keeps a copy of that folder from claiming the original's device.
std::string connection_of(const std::string& device, const std::string& data) {
  struct stat folder{};
  if (stat(data.c_str(), &folder) != 0) return "";
  std::string boot;
  std::string process;
  std::ifstream("/proc/sys/kernel/random/boot_id") >> boot;
  std::ifstream("/sys/block" / fs::path(device).filename() / "pid") >> process;
  if (boot.empty() || process.empty()) return "";
  return fmt::format("{} {} {} {}:{}\n", device, boot, process, folder.st_dev, folder.st_ino);
}

}  // namespace

Status check_attach_rights(const std::string& method) {
  if (geteuid() == 0 || method == "ublk" || method == host::kNoMethod) return {};
  return Error(Code::kPermissionDenied, kNoDeviceReason,
               "attaching and detaching block devices needs root; use sudo");
}

Status AttachJob::begin() {
  // A child of a killed attach holds the lock until it has closed what it inherited.
  const auto is_free = [&] {
    const auto tried = store_.lock(volume_);
    return tried.ok() || tried.error().code != Code::kConflict;
  };
  (void)wait_until(is_free, kInheritedLockTime);
  TRY_ASSIGN(lock_, store_.lock(volume_));
  TRY_ASSIGN(known_, store_.load(volume_));
  if (!known_) return {};
  TRY(check_attach_rights(known_->method));
  wait_for_device_tools(store_.disk_path(volume_), known_->device);
  return {};
}

bool AttachJob::connected(const routes::Volume& shown) const {
  return std::ranges::count(shown.attachments, volume::short_token(known_->token)) > 0;
}

Result<bool> AttachJob::alive(const routes::Volume& shown) const {
  if (!known_ || known_->device.empty() || !connected(shown)) return false;
  if (known_->method == "fuse") {
    const std::string disk = store_.disk_path(volume_);
    if (std::ranges::count(host::loops_over(disk), known_->device) == 0) {
      // A container may serve the file under another path. Its device works, and may be in use.
      if (!host::is_mounted(disk)) TRY(host::check_unused(known_->device, true));
      return false;
    }
    // A read would block uninterruptibly on a stopped FUSE process. Killing that process would lose
    // the device's unflushed writes.
    if (const pid_t stopped = stopped_file_server(); stopped != 0) {
      return Error(Code::kBusy,
                   fmt::format("process {0}, which serves {1}, is stopped; the volume stays "
                               "attached. Continue it with `kill -CONT {0}`, or give up unflushed "
                               "writes with `kill -KILL {0}`, and try again",
                               stopped, known_->device));
    }
  }
  return host::is_readable(known_->device);
}

Status AttachJob::connect(host::Attachment& attachment, const UblkOptions& options,
                          uint32_t volume_sector_bytes, std::string& why) {
  TRY(connect_once(attachment, options, volume_sector_bytes, why));
  const Result<uint32_t> sector_bytes = host::sector_bytes_for(attachment.device);
  if (!sector_bytes.ok()) {
    why += "; its partitions are not known: " + sector_bytes.error().message;
  } else if (*sector_bytes > volume_sector_bytes) {
    remember(attachment);
    TRY(undo(true));
    why += fmt::format("; sectors of {} bytes, as its partition table has them", *sector_bytes);
    TRY(connect_once(attachment, options, *sector_bytes, why));
  }
  host::find_partitions(attachment.device);
  return {};
}

Result<std::string> AttachJob::mount(host::Attachment& attachment, const std::string& device,
                                     const std::string& folder, host::Journal journal) {
  std::error_code failed;
  fs::create_directories(folder, failed);
  if (failed || !fs::is_directory(folder)) {
    return Error(Code::kInvalidArgument, fmt::format("{} is not a folder to mount on", folder));
  }
  if (host::is_mounted(folder)) {
    return Error(Code::kConflict, fmt::format("something is mounted on {} already", folder));
  }
  if (!fs::is_empty(folder, failed)) {
    if (failed) return errno_error(failed.value(), "reading the folder " + folder);
    return Error(Code::kConflict, fmt::format("the folder {} is not empty", folder));
  }
  attachment.mount = folder;
  TRY(store_.save(attachment));
  Result<std::string> mounted = host::mount_device(
      device, folder, attachment.read_only || attachment.is_replaying(), journal);
  if (mounted.ok()) return mounted;
  attachment.mount.clear();
  attachment.partition = 0;
  TRY(store_.save(attachment));
  return mounted.error();
}

Status AttachJob::connect_once(host::Attachment& attachment, const UblkOptions& options,
                               uint32_t sector_bytes, std::string& why) {
  attachment.device.clear();
  TRY(store_.save(attachment));
  if (attachment.method == "ublk") {
    TRY_ASSIGN(attachment.device, connect_ublk(data_, attachment, options, sector_bytes, why));
    TRY(store_.save(attachment));
    if (wait_until([&] { return fs::exists(attachment.device); }, kConnectTime)) return {};
    return Error(Code::kTimeout, fmt::format("{} does not appear", attachment.device));
  }
  const std::string name =
      volume::attachment_export(volume_, attachment.token, attachment.read_only);
  if (attachment.method == "nbd") {
    TRY_ASSIGN(const NbdAddress server, NbdAddress::find(data_));
    TRY(connect_nbd(attachment, server, name, sector_bytes));
  } else {
    TRY(connect_fuse(attachment, name, sector_bytes));
  }
  return store_.save(attachment);
}

Status AttachJob::connect_fuse(host::Attachment& attachment, const std::string& name,
                               uint32_t sector_bytes) {
  const std::string disk = store_.disk_path(volume_);
  const UniqueFd made(open(disk.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  if (!made.valid()) return errno_error(errno, "making " + disk);
  const std::vector<std::string> serve = {own_program(), "volume", host::kServeFileAction, name,
                                          disk,          "--data", host::real_path(data_)};
  TRY(host::start_daemon(serve, store_.log_path(volume_)));
  const bool ready = wait_until(
      [&] {
        struct stat info{};
        const bool served =
            host::is_mounted(disk) && stat(disk.c_str(), &info) == 0 && info.st_size > 0;
        return served || processes_logging_to(store_.log_path(volume_)).empty();
      },
      kOpenVolumeTime);
  if (!ready || !host::is_mounted(disk)) {
    return Error(Code::kIo, fmt::format("the volume cannot be shown as a file: {}", log_end()));
  }
  // Without direct I/O the loop device sends one request at a time.
  std::vector<std::string> loop = {"losetup", "--find", "--show", "--partscan", "--direct-io=on"};
  if (sector_bytes != host::kSectorBytesUsual) {
    loop.insert(loop.end(), {"--sector-size", std::to_string(sector_bytes)});
  }
  if (attachment.read_only) loop.emplace_back("--read-only");
  loop.push_back(disk);
  TRY_ASSIGN(attachment.device, host::run_or_fail(loop));
  return {};
}

Status AttachJob::connect_nbd(host::Attachment& attachment, const NbdAddress& server,
                              const std::string& name, uint32_t sector_bytes) {
  for (int i = 0; i < kNbdDevices; ++i) {
    const std::string device = fmt::format("/dev/nbd{}", i);
    if (!fs::exists(device) || fs::exists(fmt::format("/sys/block/nbd{}/pid", i))) continue;
    std::vector<std::string> command = {"nbd-client"};
    for (std::string& word : server.client_arguments()) command.push_back(std::move(word));
    command.insert(command.end(), {device, "-N", name, "-b", std::to_string(sector_bytes)});
    attachment.device = device;
    TRY(store_.save(attachment));
    const Result<std::string> ran = host::run_or_fail(command);
    if (ran.ok()) return note_connection(device);
    // Another attach may have taken the device first, and must not be disconnected.
    if (ran.error().code != Code::kTimeout) attachment.device.clear();
    return ran.error();
  }
  return Error(Code::kBusy, "every /dev/nbdN is in use; load the module with a larger nbds_max");
}

std::string AttachJob::connection_note_path() const {
  return fs::path(store_.log_path(volume_)).replace_extension(".nbd");
}

// No flush: the note has no meaning after a reboot.
Status AttachJob::note_connection(const std::string& device) {
  const std::string path = connection_note_path();
  (void)files_.remove_file(path);
  TRY_ASSIGN(const auto file,
             files_.open(path, {.write = true, .create = true, .exclusive = true}));
  const std::string connection = connection_of(device, data_);
  return file->write_at(0, as_bytes(connection));
}

bool AttachJob::has_noted_connection() const {
  if (!known_ || known_->method != "nbd" || known_->device.empty()) return false;
  const auto note = io::read_file(files_, connection_note_path(), kKiB);
  return note.ok() && !note->empty() && as_text(*note) == connection_of(known_->device, data_);
}

std::string AttachJob::log_end() const {
  io::PosixFileSystem files;
  const auto text = io::read_file(files, store_.log_path(volume_), 64 * kKiB);
  return text.ok() && !text->empty() ? last_message(to_string(*text)) : "it said nothing";
}

}  // namespace strata::app
