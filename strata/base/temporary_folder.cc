// Creates, locks and removes temporary folders.
#include "strata/base/temporary_folder.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <array>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstdlib>
#include <filesystem>

#include "common/base/parse.h"
#include "common/base/user_input.h"
#include "common/base/wait_until.h"
#include "common/runtime/io/posix_file_system.h"

namespace strata::app {
namespace {

// The Python package names and locks its temporary folders in the same way, and removes them
// itself.
constexpr std::string_view kTemporaryPrefix = "strata-";
constexpr std::string_view kRandomPart = "XXXXXX";
// After a kill, the owner's files close one by one, and a server that it started takes time to end.
constexpr std::chrono::seconds kLastUserTime{10};
constexpr std::chrono::seconds kOtherRemovalTime{20};

// kLeftByOther: it has an unlocked lock file, but is a copy or the Python package's.
enum class FolderState : uint8_t { kNotOurs, kInUse, kAbandoned, kLeftByOther };

std::vector<std::string> entries_of(const std::string& folder) {
  Result<std::vector<std::string>> names = io::PosixFileSystem().list(folder);
  return names.ok() ? std::move(*names) : std::vector<std::string>();
}

bool is_lock_of(const UniqueFd& lock, const std::string& folder) {
  std::array<char, PATH_MAX + 1> noted{};
  return read(lock.get(), noted.data(), PATH_MAX) > 0 && folder == noted.data();
}

FolderState folder_state(const std::string& folder) {
  struct stat status{};
  if (lstat(folder.c_str(), &status) != 0 || !S_ISDIR(status.st_mode) ||
      status.st_uid != geteuid() || (status.st_mode & (S_IWGRP | S_IWOTH)) != 0) {
    return FolderState::kNotOurs;
  }
  const std::string path = io::join_path(folder, kOwnerLockName);
  const UniqueFd lock(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (!lock.valid()) return FolderState::kNotOurs;
  if (flock(lock.get(), LOCK_SH | LOCK_NB) != 0) return FolderState::kInUse;
  return is_lock_of(lock, folder) ? FolderState::kAbandoned : FolderState::kLeftByOther;
}

std::vector<std::string> folders_in_state(const std::string& parent, FolderState wanted) {
  std::vector<std::string> found;
  for (const std::string& name : entries_of(parent)) {
    if (!name.starts_with(kTemporaryPrefix)) continue;
    std::string folder = io::join_path(parent, name);
    if (folder_state(folder) == wanted) found.push_back(std::move(folder));
  }
  return found;
}

// A lock on the folder itself keeps its removal and keep_if_abandoned() apart.
UniqueFd wait_for_turn(const std::string& folder) {
  UniqueFd turn(open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  wait_until([&] { return flock(turn.get(), LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK; },
             kOtherRemovalTime);
  return turn;
}

// False if it is still a temporary folder afterwards.
bool remove_if_abandoned(const std::string& folder) {
  const UniqueFd turn = wait_for_turn(folder);
  const FolderState state = folder_state(folder);
  return state == FolderState::kAbandoned ? remove_unused_in(folder) : state != FolderState::kInUse;
}

bool is_left_over(const std::string& folder) {
  const FolderState state = folder_state(folder);
  return state == FolderState::kAbandoned || state == FolderState::kLeftByOther;
}

Status keep_parents_of(std::filesystem::path folder) {
  for (; folder.has_relative_path(); folder = folder.parent_path()) {
    if (!is_left_over(folder)) continue;
    const UniqueFd turn = wait_for_turn(folder);
    if (!is_left_over(folder)) continue;
    io::PosixFileSystem files;
    TRY(files.remove_file(folder / kOwnerLockName));
    TRY(files.sync_directory(folder));
  }
  return {};
}

[[noreturn]] void run_cleaner(const std::string& folder, int from_owner) {
  sigset_t all;
  sigfillset(&all);
  sigprocmask(SIG_BLOCK, &all, nullptr);
  setsid();  // survives a kill of the owner's process group
  prctl(PR_SET_NAME, "strata-cleaner");
  // Whoever reads the owner's output must not wait for this process.
  for (const std::string& name : entries_of("/proc/self/fd")) {
    const auto fd = static_cast<int>(parse_u64(name).value_or(0));
    if (fd != from_owner) close(fd);
  }
  const std::string parent = io::parent_path(folder);
  for (const std::string& abandoned : folders_in_state(parent, FolderState::kAbandoned)) {
    if (abandoned != folder) remove_if_abandoned(abandoned);
  }
  char nothing = 0;
  if (read(from_owner, &nothing, 1) == 0 && !remove_unused_in(folder)) {
    wait_until([&] { return remove_if_abandoned(folder); }, kLastUserTime);
  }
  _exit(0);
}

}  // namespace

std::string temporary_directory() {
  const std::string named = environment_variable("TMPDIR");
  return named.empty() ? "/tmp" : named;
}

Result<std::unique_ptr<TemporaryFolder>> TemporaryFolder::create(const std::string& parent) {
  const std::string where = parent.empty() ? temporary_directory() : parent;
  const std::string action = "cannot make a temporary folder in " + where;
  std::error_code failed;
  std::filesystem::create_directories(where, failed);
  if (failed) return errno_error(failed.value(), action);
  std::string path = std::filesystem::canonical(where, failed) / kTemporaryPrefix;
  if (failed) return errno_error(failed.value(), action);
  path += kRandomPart;
  if (mkdtemp(path.data()) == nullptr) return errno_error(errno, action);
  std::unique_ptr<TemporaryFolder> self(new TemporaryFolder(std::move(path)));
  TRY(self->start_cleaner());
  TRY(self->lock());
  return self;
}

TemporaryFolder::~TemporaryFolder() {
  remove_unused_in(path_);
  if (cleaner_ < 0) return;
  (void)send(to_cleaner_.get(), "", 1, MSG_NOSIGNAL);  // it has nothing left to do
  shutdown(to_cleaner_.get(), SHUT_RDWR);
  waitpid(cleaner_, nullptr, 0);
}

std::vector<std::string> TemporaryFolder::in_use(const std::string& parent) {
  return folders_in_state(parent, FolderState::kInUse);
}

bool TemporaryFolder::is_or_was(const std::string& path) {
  const std::string name = std::filesystem::path(path).filename();
  if (!name.starts_with(kTemporaryPrefix) ||
      name.size() != kTemporaryPrefix.size() + kRandomPart.size()) {
    return false;
  }
  const FolderState state = folder_state(path);
  return state == FolderState::kInUse || state == FolderState::kAbandoned ||
         !io::PosixFileSystem().info(path).ok();
}

Status TemporaryFolder::keep_if_abandoned(const std::string& path) {
  std::error_code unreadable;  // whoever opens the path reports it
  const std::filesystem::path named = std::filesystem::absolute(path, unreadable);
  TRY(keep_parents_of(std::filesystem::weakly_canonical(named, unreadable)));
  // The path may also lead through a link that lies in such a folder.
  return keep_parents_of(named.lexically_normal());
}

// The file gets its name only when it is locked. On a filesystem without locks it never does.
Status TemporaryFolder::lock() {
  const std::string unlocked = io::join_path(path_, "lock");
  lock_.reset(open(unlocked.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, S_IRUSR | S_IWUSR));
  if (!lock_.valid() || write(lock_.get(), path_.data(), path_.size()) < 0) {
    return errno_error(errno, "cannot make " + unlocked);
  }
  if (flock(lock_.get(), LOCK_EX | LOCK_NB) != 0) return {};
  return io::PosixFileSystem().rename(unlocked, io::join_path(path_, kOwnerLockName));
}

Status TemporaryFolder::start_cleaner() {
  constexpr const char* kAction = "cannot start the process that removes the temporary folder";
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return errno_error(errno, kAction);
  }
  to_cleaner_.reset(ends[0]);
  const UniqueFd from_owner(ends[1]);
  cleaner_ = fork();
  if (cleaner_ < 0) return errno_error(errno, kAction);
  if (cleaner_ > 0) return {};
  to_cleaner_.reset();
  run_cleaner(path_, from_owner.get());
}

}  // namespace strata::app
