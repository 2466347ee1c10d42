// Finds the user behind sudo, and borrows or checks that user's rights to a file.
#include "blockdev/export/host/invoking_user.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <grp.h>
#include <linux/openat2.h>
#include <pwd.h>
#include <sys/fsuid.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <vector>

#include "common/base/check.h"
#include "common/base/parse.h"
#include "common/base/user_input.h"

namespace strata::host {
namespace {

constexpr gid_t kNoGroup = 65534;
constexpr int kGroupsMax = 65536;  // Linux's limit

struct InvokingUser {
  uid_t uid = 0;
  std::vector<gid_t> groups;  // the primary one first
  std::string variable;       // of the environment, which names the user
};

std::vector<gid_t> groups_of_user(uid_t uid) {
  const passwd* const entry = getpwuid(uid);
  if (entry == nullptr) {
    return {static_cast<gid_t>(parse_u64(environment_variable("SUDO_GID")).value_or(kNoGroup))};
  }
  std::vector<gid_t> out(kGroupsMax);
  int count = kGroupsMax;
  if (getgrouplist(entry->pw_name, entry->pw_gid, out.data(), &count) < 1) return {entry->pw_gid};
  out.resize(static_cast<size_t>(count));
  return out;
}

// Nullopt if that is root, or the user of this process.
Result<std::optional<InvokingUser>> find_invoking_user() {
  for (const std::string variable : {"SUDO_UID", "PKEXEC_UID", "DOAS_USER"}) {
    const std::string value = environment_variable(variable.c_str());
    if (value.empty()) continue;
    std::optional<uint64_t> number = parse_u64(value);
    if (const passwd* const named = number ? nullptr : getpwnam(value.c_str()))
      number = named->pw_uid;
    if (!number || *number >= UINT32_MAX) {
      return Error(Code::kPermissionDenied, fmt::format("{} names no user", variable));
    }
    const auto uid = static_cast<uid_t>(*number);
    if (uid == 0 || uid == geteuid()) break;
    return std::optional(InvokingUser{uid, groups_of_user(uid), variable});
  }
  return std::optional<InvokingUser>();
}

// Links such as /proc/PID/cwd lead past the rights of folders, and root may follow them under any
// filesystem id. Before Linux 5.6, resolving them first has the same effect.
int find_without_magic_links(const std::string& path) {
  const open_how how{.flags = O_PATH | O_CLOEXEC, .mode = 0, .resolve = RESOLVE_NO_MAGICLINKS};
  const long found = syscall(SYS_openat2, AT_FDCWD, path.c_str(), &how, sizeof(how));
  if (found >= 0 || (errno != ENOSYS && errno != EPERM)) return static_cast<int>(found);
  std::array<char, PATH_MAX> resolved{};
  if (realpath(path.c_str(), resolved.data()) == nullptr) return -1;
  return open(resolved.data(), O_PATH | O_CLOEXEC);
}

Result<UniqueFd> open_if_regular(const std::string& path, bool writes, bool for_other_user) {
  const UniqueFd found(for_other_user ? find_without_magic_links(path)
                                      : open(path.c_str(), O_PATH | O_CLOEXEC));
  if (!found.valid() && errno == ELOOP && for_other_user) {
    return Error(Code::kPermissionDenied, path + " leads through a link of /proc, or in a loop");
  }
  struct stat info{};
  if (!found.valid() || fstat(found.get(), &info) != 0)
    return errno_error(errno, "opening " + path);
  if (!S_ISREG(info.st_mode)) return Error(Code::kUnsupported, path + " is not a regular file");
  UniqueFd file(open(fmt::format("/proc/self/fd/{}", found.get()).c_str(),
                     (writes ? O_RDWR : O_RDONLY) | O_CLOEXEC));
  if (!file.valid()) return errno_error(errno, "opening " + path + (writes ? " to write" : ""));
  return file;
}

// For root. While its filesystem id is not 0 it cannot override permissions; see capabilities(7).
Result<UniqueFd> open_with_ids_of(const InvokingUser& user, const std::string& path, bool writes) {
  std::vector<gid_t> own(kGroupsMax);
  const int count = getgroups(kGroupsMax, own.data());
  if (count < 0 || setgroups(user.groups.size(), user.groups.data()) != 0) {
    return errno_error(errno, "taking the groups of that user");
  }
  setfsgid(user.groups.front());
  setfsuid(user.uid);
  // Neither call reports a failure, but each returns the id that was in effect.
  const bool taken = static_cast<uid_t>(setfsuid(user.uid)) == user.uid &&
                     static_cast<gid_t>(setfsgid(user.groups.front())) == user.groups.front();
  Result<UniqueFd> file = taken ? open_if_regular(path, writes, true)
                                : errno_error(EPERM, "taking the id of that user");
  setfsuid(geteuid());
  setfsgid(getegid());
  CHECK(setgroups(static_cast<size_t>(count), own.data()) == 0);
  return file;
}

// right: S_IROTH, S_IWOTH or S_IXOTH.
bool mode_allows(const InvokingUser& user, const struct stat& info, mode_t right) {
  const bool in_group = std::ranges::count(user.groups, info.st_gid) != 0;
  const int shift = info.st_uid == user.uid ? 6 : in_group ? 3 : 0;
  return (info.st_mode >> shift & right) != 0;
}

// For `sudo -u OTHER`, where the ids cannot be changed: goes by the permission bits of the file and
// of every folder above it.
Result<UniqueFd> open_if_mode_allows(const InvokingUser& user, const std::string& path,
                                     bool writes) {
  TRY_ASSIGN(UniqueFd file, open_if_regular(path, writes, true));
  std::error_code failed;
  auto above = std::filesystem::read_symlink(fmt::format("/proc/self/fd/{}", file.get()), failed);
  struct stat info{};
  bool allowed = !failed && fstat(file.get(), &info) == 0 && mode_allows(user, info, S_IROTH) &&
                 (!writes || mode_allows(user, info, S_IWOTH));
  while (allowed && above.has_relative_path()) {
    above = above.parent_path();
    allowed = stat(above.c_str(), &info) == 0 && mode_allows(user, info, S_IXOTH);
  }
  if (!allowed) return errno_error(EACCES, "opening " + path);
  return file;
}

}  // namespace

Result<UniqueFd> open_regular_file(const std::string& path, bool writes) {
  return open_if_regular(path, writes, false);
}

Result<UniqueFd> open_for_invoking_user(const std::string& path, bool writes) {
  TRY_ASSIGN(const auto user, find_invoking_user());
  if (!user) return open_regular_file(path, writes);
  Result<UniqueFd> file = geteuid() == 0 ? open_with_ids_of(*user, path, writes)
                                         : open_if_mode_allows(*user, path, writes);
  if (file.ok() || file.error().code != Code::kPermissionDenied) return file;
  return Error(
      Code::kPermissionDenied,
      fmt::format("{}. It is {} with the rights of user {}, who gave the command; if you "
                  "trust the image, put `env -u {}` before `strata`",
                  file.error().message, writes ? "written" : "read", user->uid, user->variable));
}

Status become_invoking_user(uid_t uid) {
  if (geteuid() != 0) return {};
  TRY_ASSIGN(const auto user, find_invoking_user());
  if (!user || user->uid != uid) return {};
  if (setgroups(user->groups.size(), user->groups.data()) != 0 ||
      setgid(user->groups.front()) != 0 || setuid(uid) != 0) {
    return errno_error(errno, fmt::format("taking the ids of user {}", uid));
  }
  return {};
}

}  // namespace strata::host
