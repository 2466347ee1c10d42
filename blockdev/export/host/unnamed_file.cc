// UnnamedFile: O_TMPFILE, and the named fallback with its cleanup on signals.
#include "blockdev/export/host/unnamed_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>
#include <utility>

#include "common/runtime/io/file_size.h"
#include "common/runtime/io/posix_file_system.h"

namespace strata::host {
namespace {

constexpr std::array kEndingSignals = {SIGINT, SIGTERM, SIGHUP};

// Files to remove on a terminating signal; empty slots are free. Modified only while those signals
// are blocked.
std::array<std::array<char, PATH_MAX>, 4> cleanup_paths;

void remove_and_end(int signal_number) {
  for (const auto& path : cleanup_paths) {
    if (path[0] != '\0') unlink(path.data());
  }
  signal(signal_number, SIG_DFL);
  raise(signal_number);
}

// Puts `path` into the first slot that holds `now`.
void replace_cleanup_path(const std::string& now, const std::string& path) {
  sigset_t ending;
  sigset_t before;
  sigemptyset(&ending);
  for (const int one : kEndingSignals) sigaddset(&ending, one);
  sigprocmask(SIG_BLOCK, &ending, &before);
  for (auto& slot : cleanup_paths) {
    if (now != slot.data() || path.size() >= slot.size()) continue;
    path.copy(slot.data(), path.size());
    slot.at(path.size()) = '\0';
    break;
  }
  for (const int one : kEndingSignals) signal(one, remove_and_end);
  sigprocmask(SIG_SETMASK, &before, nullptr);
}

}  // namespace

UnnamedFile::UnnamedFile(UniqueFd fd, std::string temporary)
    : fd_(std::move(fd)), temporary_(std::move(temporary)) {}

UnnamedFile::UnnamedFile(UnnamedFile&& other) noexcept
    : fd_(std::move(other.fd_)), temporary_(std::exchange(other.temporary_, {})) {}

UnnamedFile::~UnnamedFile() {
  if (temporary_.empty()) return;
  unlink(temporary_.c_str());
  replace_cleanup_path(temporary_, "");
}

Result<UnnamedFile> UnnamedFile::create(const std::string& folder, const std::string& fallback_name,
                                        mode_t mode) {
  UniqueFd fd(open(folder.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, mode));
  if (fd.valid()) return UnnamedFile(std::move(fd), "");
  // Kernels without O_TMPFILE see an attempt to open a folder for writing (EISDIR).
  if (errno != EOPNOTSUPP && errno != EISDIR && errno != EINVAL && errno != ENOENT) {
    return errno_error(errno, "making a file in " + folder);
  }
  return of_name(folder, fallback_name, mode);
}

Result<UnnamedFile> UnnamedFile::of_name(const std::string& folder,
                                         const std::string& fallback_name, mode_t mode) {
  std::string path = io::join_path(folder, fallback_name);
  replace_cleanup_path("", path);
  UniqueFd fd(open(path.c_str(), O_CREAT | O_TRUNC | O_RDWR | O_CLOEXEC, mode));
  if (fd.valid()) return UnnamedFile(std::move(fd), std::move(path));
  const int failed = errno;
  replace_cleanup_path(path, "");
  return errno_error(failed, "making " + path);
}

std::string UnnamedFile::path() const {
  if (!temporary_.empty()) return temporary_;
  return fmt::format("/proc/{}/fd/{}", getpid(), fd_.get());
}

Status UnnamedFile::set_size(uint64_t size_bytes) {
  io::PosixFileSystem files;
  TRY_ASSIGN(const auto file, files.open(path(), {.write = true}));
  return io::set_new_size(*file, size_bytes);
}

void UnnamedFile::set_owner_of(const std::string& other) const {
  struct stat info{};
  if (stat(other.c_str(), &info) != 0) return;
  // A caller without the right to chown is that user already.
  if (fchown(fd_.get(), info.st_uid, info.st_gid) != 0) return;
}

Status UnnamedFile::give_name(const std::string& path) {
  if (fsync(fd_.get()) != 0) return errno_error(errno, "flushing " + path);
  if (temporary_.empty()) {
    if (linkat(AT_FDCWD, this->path().c_str(), AT_FDCWD, path.c_str(), AT_SYMLINK_FOLLOW) != 0) {
      return errno_error(errno, "making " + path);
    }
  } else {
    int renamed = renameat2(AT_FDCWD, temporary_.c_str(), AT_FDCWD, path.c_str(), RENAME_NOREPLACE);
    if (renamed != 0 && errno == EINVAL && ::access(path.c_str(), F_OK) != 0) {
      renamed = rename(temporary_.c_str(), path.c_str());  // the filesystem knows no such flag
    }
    if (renamed != 0) return errno_error(errno, "making " + path);
    replace_cleanup_path(std::exchange(temporary_, {}), "");
  }
  io::PosixFileSystem files;
  return files.sync_directory(io::parent_path(path));
}

}  // namespace strata::host
