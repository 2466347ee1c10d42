// Walks a folder and removes it, after asking the kernel what of it is in use.
#include "strata/base/folder_removal.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <set>

#include "blockdev/device/guard/disk_stack.h"
#include "blockdev/device/guard/in_use.h"
#include "blockdev/device/guard/mount_table.h"
#include "common/base/parse.h"
#include "common/runtime/io/posix_file_system.h"

namespace strata::app {
namespace {

std::vector<std::string> names_to_remove(const std::string& folder) {
  Result<std::vector<std::string>> names = io::PosixFileSystem().list(folder);
  return names.ok() ? std::move(*names) : std::vector<std::string>();
}

// What others use of one folder.
class ForeignUse {
 public:
  explicit ForeignUse(std::string folder) : folder_(std::move(folder)) {
    for (const guard::Disk& loop : guard::loop_devices()) note(loop.attribute("loop/backing_file"));
    std::set<std::string> namespaces;
    std::vector<std::string> processes = names_to_remove("/proc");
    std::erase_if(processes, [](const std::string& name) { return !parse_u64(name); });
    processes.insert(processes.begin(), "self");  // a process in a chroot sees fewer mounts
    for (const std::string& process : processes) {
      std::error_code hidden;  // all of other users count as one, which is usually the host's
      const auto name = std::filesystem::read_symlink("/proc/" + process + "/ns/mnt", hidden);
      if (!namespaces.insert(name).second) continue;
      const std::vector<guard::Mount> all = guard::mounts(process);
      if (all.empty()) namespaces.erase(name);  // the process has ended
      for (const guard::Mount& one : all) {
        note(one.root);
        note(one.point);
      }
    }
  }

  [[nodiscard]] bool has(const std::string& path) const { return paths_.contains(path); }

  // Whether that entry of a folder is a file that somebody has locked.
  [[nodiscard]] bool is_locked(const std::string& parent, const std::string& name) const {
    const std::string path = io::join_path(parent, name);
    if (has(path) || (parent == folder_ && name == kOwnerLockName)) return false;
    struct stat status{};
    return lstat(path.c_str(), &status) == 0 && S_ISREG(status.st_mode) && guard::is_locked(path);
  }

 private:
  // The path may begin at another root, so only the folder's name is compared.
  void note(const std::string& path) {
    const std::string name = folder_.substr(folder_.rfind('/'));
    const size_t at = (path + "/").find(name + "/");
    if (at != std::string::npos) paths_.insert(folder_ + path.substr(at + name.size()));
  }

  const std::string folder_;
  std::set<std::string> paths_;
};

// rmdir refuses links and mounts with other errors. foreign: null to look for no other users.
bool remove_tree(const std::string& path, const ForeignUse* foreign) {
  if (foreign != nullptr && foreign->has(path)) return false;
  if (unlink(path.c_str()) == 0 || rmdir(path.c_str()) == 0 || errno == ENOENT) return true;
  if (errno != ENOTEMPTY && errno != EEXIST) return false;
  (void)chmod(path.c_str(), S_IRWXU);  // a user's command may have left it read-only
  const std::vector<std::string> names = names_to_remove(path);
  const auto is_locked = [&](const std::string& name) { return foreign->is_locked(path, name); };
  if (foreign != nullptr && std::ranges::any_of(names, is_locked)) return false;
  bool emptied = true;
  for (const std::string& name : names) {
    if (name != kOwnerLockName && !remove_tree(io::join_path(path, name), foreign)) emptied = false;
  }
  if (emptied) unlink(io::join_path(path, kOwnerLockName).c_str());
  return rmdir(path.c_str()) == 0 || errno == ENOENT;
}

}  // namespace

bool remove_folder_tree(const std::string& path) {
  return remove_tree(path, nullptr);
}

bool remove_unused_in(const std::string& folder) {
  const ForeignUse foreign(folder);
  return remove_tree(folder, &foreign);
}

}  // namespace strata::app
