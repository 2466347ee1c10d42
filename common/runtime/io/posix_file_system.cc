// Directory operations, locks, free space and pinned folders, by POSIX system calls.
#include "common/runtime/io/posix_file_system.h"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>

#include "common/base/log.h"
#include "common/base/strings.h"
#include "common/runtime/io/posix_file.h"

namespace strata::io {
namespace {

using posix::done_or_error;
using posix::is_unsupported;
using posix::path_error;
using posix::retry_on_eintr;

constexpr mode_t kFileMode = 0600;
constexpr mode_t kDirectoryMode = 0700;
constexpr uint64_t kStatBlock = 512;  // the unit of st_blocks, whatever the filesystem's own is

class PosixLock final : public FileLock {
 public:
  explicit PosixLock(UniqueFd fd) : fd_(std::move(fd)) {}

 private:
  UniqueFd fd_;  // closing it releases the lock
};

// The fallback for filesystems without flock. If it is unsupported too, start-up continues with a
// warning: that is harmless unless two servers are given the same folder.
Status lock_otherwise(int fd, const std::string& path) {
  struct flock whole{};
  whole.l_type = F_WRLCK;
  if (::fcntl(fd, F_OFD_SETLK, &whole) == 0) return {};
  if (errno == EAGAIN || errno == EACCES) return Error(Code::kConflict, "");
  log::warning("file.no_locks", {{"path", path},
                                 {"advice",
                                  "this filesystem has no locks, so nothing keeps a second server "
                                  "away: start only one on this folder"}});
  return {};
}

}  // namespace

// The two arguments that name a file in openat(2) and its relatives.
struct PosixFileSystem::Location {
  std::shared_ptr<const UniqueFd> pinned;  // stays open during the call; null outside the folder
  std::string name;

  [[nodiscard]] int folder() const noexcept { return pinned ? pinned->get() : AT_FDCWD; }
  [[nodiscard]] UniqueFd open(int flags) const {
    return UniqueFd(retry_on_eintr(
        [&] { return ::openat(folder(), name.c_str(), flags | O_CLOEXEC, kFileMode); }));
  }
};

Result<PosixFileSystem::Location> PosixFileSystem::locate(const std::string& path) const {
  std::optional<std::string> within = path_within(pinned_path_, path);
  if (!within) return Location{.pinned = nullptr, .name = path};
  std::shared_ptr<const UniqueFd> pinned = pinned_.lock();
  if (!pinned) return Error(Code::kIo, fmt::format("the folder {} is closed", pinned_path_));
  return Location{.pinned = std::move(pinned), .name = std::move(*within)};
}

bool PosixFileSystem::is_temporary(const std::string& path) const {
  const std::optional<std::string> within = path_within(temporary_folder_, path);
  return within && !is_one_of("..", split(*within, '/'));
}

Result<PinnedFolder> PosixFileSystem::pin(const std::string& folder) {
  TRY_ASSIGN(const Location at, locate(folder));
  UniqueFd fd = at.open(O_RDONLY | O_DIRECTORY);
  if (!fd.valid()) return path_error(errno, "open the folder", folder);
  auto handle = std::make_shared<const UniqueFd>(std::move(fd));
  auto files = std::make_unique<PosixFileSystem>(temporary_folder_);
  files->pinned_path_ = folder;
  files->pinned_ = handle;
  return PinnedFolder{.files = std::move(files), .handle = std::move(handle)};
}

Result<std::unique_ptr<File>> PosixFileSystem::open(const std::string& path, OpenOptions options) {
  CHECK(options.write || (!options.create && !options.truncate), "creating needs write");
  int flags = options.write ? O_RDWR : O_RDONLY;
  if (options.create) flags |= O_CREAT;
  if (options.exclusive) flags |= O_EXCL;
  if (options.truncate) flags |= O_TRUNC;
  TRY_ASSIGN(const Location at, locate(path));
  UniqueFd fd = at.open(flags);
  if (!fd.valid()) return path_error(errno, "open", path);
  posix::Caching caching = options.direct ? posix::Caching::kDirect : posix::Caching::kPageCache;
  if (is_temporary(path)) caching = posix::Caching::kNeverFlushed;
  return posix::make_file(std::move(fd), path, caching);
}

Status PosixFileSystem::rename(const std::string& from, const std::string& to) {
  TRY_ASSIGN(const Location source, locate(from));
  TRY_ASSIGN(const Location target, locate(to));
  const int renamed =
      ::renameat(source.folder(), source.name.c_str(), target.folder(), target.name.c_str());
  return done_or_error(renamed, "rename", from);
}

Status PosixFileSystem::link(const std::string& from, const std::string& to) {
  TRY_ASSIGN(const Location source, locate(from));
  TRY_ASSIGN(const Location target, locate(to));
  const std::string both = fmt::format("{} as {}", from, to);
  const int linked =
      ::linkat(source.folder(), source.name.c_str(), target.folder(), target.name.c_str(), 0);
  return done_or_error(linked, "link", both);
}

Status PosixFileSystem::remove_file(const std::string& path) {
  TRY_ASSIGN(const Location at, locate(path));
  return done_or_error(::unlinkat(at.folder(), at.name.c_str(), 0), "remove", path);
}

Status PosixFileSystem::create_directory(const std::string& path) {
  TRY_ASSIGN(const Location at, locate(path));
  return done_or_error(::mkdirat(at.folder(), at.name.c_str(), kDirectoryMode), "create the folder",
                       path);
}

Status PosixFileSystem::remove_directory(const std::string& path) {
  TRY_ASSIGN(const Location at, locate(path));
  return done_or_error(::unlinkat(at.folder(), at.name.c_str(), AT_REMOVEDIR), "remove the folder",
                       path);
}

Result<std::vector<std::string>> PosixFileSystem::list(const std::string& path) {
  TRY_ASSIGN(const Location at, locate(path));
  UniqueFd fd = at.open(O_RDONLY | O_DIRECTORY);
  if (!fd.valid()) return path_error(errno, "list", path);
  const std::unique_ptr<DIR, int (*)(DIR*)> directory(::fdopendir(fd.get()), &::closedir);
  if (directory == nullptr) return path_error(errno, "list", path);
  (void)fd.release();  // closedir closes it
  std::vector<std::string> names;
  for (;;) {
    errno = 0;
    const dirent* entry = ::readdir(directory.get());
    if (entry == nullptr) break;
    const std::string_view name = entry->d_name;
    if (name == "." || name == "..") continue;
    if (names.size() >= kMaxListedNames) {
      return Error(Code::kTooLarge,
                   fmt::format("{} holds more than {} files: it is not a folder of this program",
                               path, kMaxListedNames));
    }
    names.emplace_back(name);
  }
  if (errno != 0) return path_error(errno, "list", path);
  std::sort(names.begin(), names.end());
  return names;
}

Result<FileInfo> PosixFileSystem::info(const std::string& path) {
  TRY_ASSIGN(const Location at, locate(path));
  struct stat status{};
  if (::fstatat(at.folder(), at.name.c_str(), &status, 0) != 0) {
    return path_error(errno, "examine", path);
  }
  FileInfo info;
  info.size_bytes = static_cast<uint64_t>(status.st_size);
  info.allocated_bytes = static_cast<uint64_t>(status.st_blocks) * kStatBlock;
  info.is_directory = S_ISDIR(status.st_mode);
  info.modified_ms = status.st_mtim.tv_sec * 1000 + status.st_mtim.tv_nsec / 1'000'000;
  info.inode = status.st_ino;
  info.device = status.st_dev;
  return info;
}

Status PosixFileSystem::sync_directory(const std::string& path) {
  if (is_temporary(path)) return {};
  TRY_ASSIGN(const Location at, locate(path));
  const UniqueFd fd = at.open(O_RDONLY | O_DIRECTORY);
  if (!fd.valid()) return path_error(errno, "open the folder", path);
  const int flushed = retry_on_eintr([&] { return ::fsync(fd.get()); });
  // A filesystem that cannot flush folders: durability_warnings has said so.
  if (flushed != 0 && (errno == EINVAL || is_unsupported(errno))) return {};
  Status done = done_or_error(flushed, "flush the folder", path);
  // Callers try again after kBusy, and a flush that follows a failed one proves nothing.
  if (!done.ok() && done.error().code == Code::kBusy) return Error(Code::kIo, done.error().message);
  return done;
}

Result<std::unique_ptr<FileLock>> PosixFileSystem::lock(const std::string& path) {
  TRY_ASSIGN(const Location at, locate(path));
  UniqueFd fd = at.open(O_RDWR | O_CREAT);
  if (!fd.valid()) return path_error(errno, "open", path);
  if (retry_on_eintr([&] { return ::flock(fd.get(), LOCK_EX | LOCK_NB); }) != 0) {
    if (is_unsupported(errno) || errno == ENOLCK) {
      if (lock_otherwise(fd.get(), path).ok()) {
        return std::unique_ptr<FileLock>(std::make_unique<PosixLock>(std::move(fd)));
      }
    } else if (errno != EWOULDBLOCK) {
      return path_error(errno, "lock", path);
    }
    return Error(Code::kConflict,
                 fmt::format("{} is locked by another process: stop that one first, or use "
                             "another folder",
                             path));
  }
  return std::unique_ptr<FileLock>(std::make_unique<PosixLock>(std::move(fd)));
}

Result<Space> PosixFileSystem::space(const std::string& path) {
  TRY_ASSIGN(const Location at, locate(path));
  TRY_ASSIGN(const FileInfo found, info(path));
  // There is no statvfsat, and opening the path would fail when descriptors have run out.
  struct stat pinned{};
  const bool on_pinned =
      at.pinned && ::fstat(at.folder(), &pinned) == 0 && pinned.st_dev == found.device;
  struct statvfs status{};
  const auto query_space = [&] {
    return on_pinned ? ::fstatvfs(at.folder(), &status) : ::statvfs(path.c_str(), &status);
  };
  if (retry_on_eintr(query_space) != 0) return path_error(errno, "examine", path);
  Space space;
  space.capacity_bytes = static_cast<uint64_t>(status.f_blocks) * status.f_frsize;
  space.available_bytes = static_cast<uint64_t>(status.f_bavail) * status.f_frsize;
  // Filesystems that allocate inodes on demand report a total of 0.
  if (status.f_files > 0) space.available_files = status.f_favail;
  space.filesystem = found.device;
  return space;
}

}  // namespace strata::io
