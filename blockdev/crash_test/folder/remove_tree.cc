// Removes a tree through descriptors, so that no path can lead out of it.
#include "blockdev/crash_test/folder/remove_tree.h"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <memory>
#include <vector>

#include "common/base/escape.h"
#include "common/base/unique_fd.h"

namespace strata::crash_test {
namespace {

bool detach_mount_at(int parent, const std::string& name) {
  const std::string path =
      parent == AT_FDCWD ? name : fmt::format("/proc/self/fd/{}/{}", parent, name);
  // After `mount --rbind /dev`, the unmount would otherwise spread to the host's /dev/pts.
  return mount(nullptr, path.c_str(), nullptr, MS_REC | MS_SLAVE, nullptr) == 0 &&
         umount2(path.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW) == 0;
}

// Returns 0 or errno. The kernel says EBUSY of a mount point before it says ENOTEMPTY.
int remove_one_entry(int parent, const std::string& name) {
  while (true) {
    if (unlinkat(parent, name.c_str(), 0) == 0 || errno == ENOENT) return 0;
    if (errno == EISDIR && unlinkat(parent, name.c_str(), AT_REMOVEDIR) == 0) return 0;
    if (errno != EBUSY) return errno;
    if (!detach_mount_at(parent, name)) return EBUSY;
  }
}

Status remove_at_depth(int parent, const std::string& name, const RescueEntry& rescue,
                       size_t depth) {
  if (rescue && rescue(parent, name)) return {};
  const auto outcome = [&name](int error) {
    return error == 0 ? Status() : errno_error(error, "removing " + escape_text(name));
  };
  const int refusal = remove_one_entry(parent, name);
  if (refusal != ENOTEMPTY && refusal != EEXIST) return outcome(refusal);
  if (depth > kFolderDepthMax) {
    return Error(Code::kTooLarge, fmt::format("folders are over {} levels deep", kFolderDepthMax));
  }
  (void)change_mode_at(parent, name, S_IRWXU);
  const UniqueFd folder(
      openat(parent, name.c_str(), O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  if (!folder.valid()) return outcome(errno);
  const Result<std::vector<std::string>> names = names_in_open_folder(folder.get());
  if (!names.ok()) return names.error().with_context("removing " + escape_text(name));
  for (const std::string& inner : *names)
    TRY(remove_at_depth(folder.get(), inner, rescue, depth + 1));
  return outcome(remove_one_entry(parent, name));
}

}  // namespace

Result<std::vector<std::string>> names_in_open_folder(int folder) {
  UniqueFd opened(openat(folder, ".", O_RDONLY | O_CLOEXEC));
  const std::unique_ptr<DIR, int (*)(DIR*)> entries(
      opened.valid() ? fdopendir(opened.get()) : nullptr, closedir);
  if (!entries) return errno_error(errno, "listing a folder");
  (void)opened.release();
  std::vector<std::string> names;
  while (const dirent* const entry = readdir(entries.get())) {
    const std::string_view name = entry->d_name;
    if (name != "." && name != "..") names.emplace_back(name);
  }
  return names;
}

// Before glibc 2.32, fchmodat refuses AT_SYMLINK_NOFOLLOW.
int change_mode_at(int folder, const std::string& name, mode_t mode) {
  const UniqueFd held(openat(folder, name.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  return held.valid() ? chmod(fmt::format("/proc/self/fd/{}", held.get()).c_str(), mode) : -1;
}

Status remove_entry_tree(int parent, const std::string& name, const RescueEntry& rescue) {
  return remove_at_depth(parent, name, rescue, 0);
}

}  // namespace strata::crash_test
