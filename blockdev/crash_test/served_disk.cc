// ServedDisk and WorkFolder: sets up and tears down the NBD server, FUSE file, loop device and
// mount.
#include "blockdev/crash_test/served_disk.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <cerrno>
#include <cstdlib>
#include <fstream>

#include "blockdev/crash_test/filesystems.h"
#include "blockdev/crash_test/folder/remove_tree.h"
#include "blockdev/export/host/attachment.h"
#include "blockdev/export/host/command.h"
#include "blockdev/export/host/device_use.h"
#include "blockdev/export/host/fuse_file.h"
#include "blockdev/export/host/own_rights.h"
#include "common/base/thread.h"

namespace strata::crash_test {
namespace {

constexpr const char* kCrashExport = "disk";
constexpr std::chrono::minutes kFilesystemTime{10};

struct DiskLease final : device::ExportLease {
  explicit DiskLease(device::BlockDevice& leased) : disk(leased) {}
  [[nodiscard]] device::BlockDevice& device() noexcept override { return disk; }
  device::BlockDevice& disk;
};

// use: bind or connect.
template <typename Use>
Result<UniqueFd> unix_socket_at(const std::string& path, Use use) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof address.sun_path) {
    return Error(Code::kTooLarge, path + " is too long for a socket; set a shorter TMPDIR");
  }
  path.copy(address.sun_path, path.size());
  UniqueFd out(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (!out.valid() || use(out.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) != 0) {
    return errno_error(errno, "the socket " + path);
  }
  return out;
}

// The setting outlives a loop device's use, and with "write through" the kernel drops flushes.
Status check_sends_flushes(const std::string& loop) {
  const std::string setting = "/sys/block" + loop.substr(loop.rfind('/')) + "/queue/write_cache";
  std::string mode;
  std::getline(std::ifstream(setting), mode);
  if (mode != "write through") return {};
  return Error(Code::kUnsupported,
               fmt::format("{} passes on no flushes; write 'write back' to {}", loop, setting));
}

// Matches the folder's base name, which is unique and needs no escaping in the mount table.
bool may_have_mounts(const std::string& folder) {
  const std::string name = folder.substr(folder.rfind('/')) + "/";
  std::ifstream mounts("/proc/self/mounts");
  for (std::string line; std::getline(mounts, line);) {
    if (line.find(name) != std::string::npos) return true;
  }
  return !mounts.eof();
}

}  // namespace

Result<WorkFolder> WorkFolder::create() {
  const char* const variable = std::getenv("TMPDIR");
  const std::string parent = variable != nullptr && *variable != '\0' ? variable : "/tmp";
  std::string path = host::real_path(parent) + "/strata-crash-XXXXXX";
  // Workloads may change to another user.
  if (mkdtemp(path.data()) == nullptr || chmod(path.c_str(), 0711) != 0) {
    return errno_error(errno, "making a folder in " + parent);
  }
  return WorkFolder{path};
}

Status WorkFolder::make_plain_folder() const {
  const std::string folder = mount_point();
  // Whatever the umask: commands may change to another user.
  const bool made = mkdir(folder.c_str(), 0755) == 0 && chmod(folder.c_str(), 0755) == 0;
  if (made || errno == EEXIST) return {};
  return errno_error(errno, "making " + folder);
}

void WorkFolder::release_mounts() const {
  if (host::is_mounted(mount_point())) {
    // What is mounted in this private folder is the work of the run's own commands. But after their
    // `mount --rbind /dev`, an unmount would spread to the host's /dev/pts.
    (void)::mount(nullptr, mount_point().c_str(), nullptr, MS_REC | MS_SLAVE, nullptr);
    if (!host::run_or_fail({"umount", "-n", mount_point()}, kFilesystemTime).ok()) {
      (void)host::run_command({"umount", "-n", "--lazy", mount_point()});
    }
    // This also ends the copies of the mount in namespaces that were made in the meantime.
    (void)host::run_command({"rmdir", mount_point()});
  }
  for (const std::string& loop : host::loops_over(disk_file())) {
    (void)host::run_command({"losetup", "--detach", loop});
  }
  // By force, which ends the FUSE connection whoever still holds the file.
  if (host::leads_to(disk_file(), host::is_served_file)) {
    (void)umount2(disk_file().c_str(), MNT_FORCE | MNT_DETACH);
  }
  (void)unlink(disk_file().c_str());
}

void WorkFolder::remove() const {
  release_mounts();
  // Nothing is deleted through a mount that is still there.
  if (!may_have_mounts(path)) (void)remove_entry_tree(AT_FDCWD, path);
  for (const std::string& one : {mount_point(), socket(), marks(), disk_marks(), trace_error(),
                                 steps(), file_list(), output(), scratch(), path}) {
    (void)::remove(one.c_str());
  }
}

std::string WorkFolder::nbd_uri() const {
  std::string uri = fmt::format("nbd+unix:///{}?socket=", kCrashExport);
  for (const char c : socket()) {
    const auto byte = static_cast<unsigned char>(c);
    const bool plain = std::isalnum(byte) != 0 || c == '/' || c == '-' || c == '.' || c == '_';
    uri += plain ? std::string(1, c) : fmt::format("%{:02X}", byte);
  }
  return uri;
}

std::string why_cannot_mount() {
  if (geteuid() != 0) return "mounting needs root";
  if (!host::has_sys_admin()) return "mounting needs root with CAP_SYS_ADMIN";
  if (host::is_in_user_namespace()) return "mounting needs root outside a user namespace";
  for (const char* const node : {"/dev/fuse", "/dev/loop-control"}) {
    if (::access(node, R_OK | W_OK) != 0) return fmt::format("mounting needs {}", node);
  }
  return "";
}

ServedDisk::~ServedDisk() {
  if (fuse_.joinable()) {
    folder_.release_mounts();
    fuse_.join();
  }
  server_.reset();
  (void)unlink(folder_.socket().c_str());
}

std::vector<device::ExportInfo> ServedDisk::exports() const {
  return {{kCrashExport, "the disk of strata crash-test"}};
}

Result<std::unique_ptr<device::ExportLease>> ServedDisk::lease_for(std::string_view name,
                                                                   std::string_view /*client*/) {
  if (!name.empty() && name != kCrashExport) {
    return Error(Code::kNotFound, fmt::format("the only export is '{}'", kCrashExport));
  }
  used_ = true;
  return std::unique_ptr<device::ExportLease>(std::make_unique<DiskLease>(disk_));
}

Status ServedDisk::listen() {
  TRY_ASSIGN(UniqueFd socket, unix_socket_at(folder_.socket(), ::bind));
  if (chmod(folder_.socket().c_str(), 0600) != 0 || ::listen(socket.get(), SOMAXCONN) != 0) {
    return errno_error(errno, "listening on " + folder_.socket());
  }
  std::vector<nbd::Listener> listeners;
  listeners.push_back({.socket = std::move(socket)});
  TRY_ASSIGN(server_, nbd::Server::start(std::move(listeners), *this, registry_, {}));
  return {};
}

Status ServedDisk::show_as_file() {
  TRY_ASSIGN(UniqueFd socket, unix_socket_at(folder_.socket(), ::connect));
  TRY_ASSIGN(connection_, host::NbdConnection::open(std::move(socket), kCrashExport));
  const std::string file = folder_.disk_file();
  if (mknod(file.c_str(), S_IFREG | 0600, 0) != 0) return errno_error(errno, "making " + file);
  TRY_ASSIGN(fuse_, start_thread("a disk's file", [this] {
               fuse_result_ = host::serve_as_file(*connection_, folder_.disk_file());
               fuse_ended_ = true;
             }));
  // The thread's first step is the mount, and it ends if that fails.
  while (!fuse_ended_ && !host::is_mounted(file)) poll(nullptr, 0, 1);
  return fuse_ended_ ? fuse_result_ : Status();
}

Status ServedDisk::attach() {
  TRY(show_as_file());
  TRY_ASSIGN(loop_, host::run_or_fail(
                        {"losetup", "--find", "--show", "--direct-io=on", folder_.disk_file()}));
  if (mkdir(folder_.mount_point().c_str(), 0755) != 0 && errno != EEXIST) {
    return errno_error(errno, "making " + folder_.mount_point());
  }
  return check_sends_flushes(loop_);
}

Status ServedDisk::make_filesystem(const VolumeSpec& volume) const {
  const std::vector<std::string> mkfs = mkfs_command(volume, loop_);
  if (!host::has_program(mkfs.front())) {
    return Error(Code::kNotFound,
                 fmt::format("the program {} is not installed; it is in the package {}",
                             mkfs.front(), find_filesystem(volume.filesystem)->package));
  }
  TRY(host::run_or_fail(mkfs, kFilesystemTime));
  return {};
}

Status ServedDisk::mount(const VolumeSpec& volume) const {
  const Result<std::string> mounted =
      host::run_or_fail(mount_command(volume, loop_, folder_.mount_point()), kFilesystemTime);
  if (mounted.ok()) return {};
  TRY(check_kernel_has(volume));
  return mounted.error();
}

}  // namespace strata::crash_test
