// Locks a folder with flock, and starts over if its last holder has removed it.
#include "strata/attach/folder_lock.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "common/base/wait_until.h"

namespace strata::app {
namespace {

constexpr std::chrono::minutes kFolderLockTime{2};

// An invalid descriptor if another process has the folder, or has just removed it.
Result<UniqueFd> try_folder_lock(const std::string& path) {
  if (mkdir(path.c_str(), S_IRWXU) != 0 && errno != EEXIST) {
    return errno_error(errno, "making " + path);
  }
  UniqueFd folder(open(path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  if (!folder.valid() && errno == ENOENT) return UniqueFd();
  struct stat held{};
  if (!folder.valid() || fstat(folder.get(), &held) != 0) {
    return errno_error(errno, "opening " + path);
  }
  // A filesystem without locks passes.
  if (flock(folder.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) return UniqueFd();
  struct stat named{};
  if (lstat(path.c_str(), &named) != 0 || named.st_ino != held.st_ino) return UniqueFd();
  return folder;
}

}  // namespace

Result<FolderLock> FolderLock::take(const std::string& path, const std::string& what) {
  Result<UniqueFd> folder = UniqueFd();
  const auto is_decided = [&] {
    folder = try_folder_lock(path);
    return !folder.ok() || folder->valid();
  };
  if (!wait_until(is_decided, kFolderLockTime)) {
    return Error(Code::kConflict, what + " is being attached or detached just now");
  }
  if (!folder.ok()) return folder.error();
  return FolderLock(path, std::move(*folder));
}

FolderLock::~FolderLock() {
  if (folder_.valid()) rmdir(path_.c_str());
}

}  // namespace strata::app
