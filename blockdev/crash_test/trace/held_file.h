// HeldFile: a file that is held by its inode, so that it can be examined after a rename or unlink.
#pragma once

#include <sys/stat.h>

#include <string>
#include <string_view>
#include <utility>

#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::crash_test {

struct HeldFile {
  using Key = std::pair<dev_t, ino_t>;

  HeldFile() = default;
  explicit HeldFile(UniqueFd opened);

  [[nodiscard]] bool exists() const noexcept { return descriptor.valid(); }
  [[nodiscard]] bool is_regular() const noexcept { return S_ISREG(info.st_mode); }
  [[nodiscard]] bool is_folder() const noexcept { return S_ISDIR(info.st_mode); }
  [[nodiscard]] Key key() const noexcept { return {info.st_dev, info.st_ino}; }
  [[nodiscard]] struct stat current_info() const;
  // Absolute, as the kernel gives it: that of a removed file ends in " (deleted)".
  [[nodiscard]] std::string path() const;
  [[nodiscard]] std::string path_in_proc() const;
  [[nodiscard]] std::string link_target() const;
  // An entry of this folder. A symbolic link is not followed.
  [[nodiscard]] HeldFile child(const std::string& name) const;
  // Opens it again. That works for its owner whatever its mode.
  [[nodiscard]] HeldFile for_reading() const;

  UniqueFd descriptor;  // mostly with O_PATH
  struct stat info{};   // when it was opened
};

// Adds permissions to the mode of one of this user's files, until it is destroyed.
class LentPermission {
 public:
  LentPermission(const HeldFile& file, mode_t bits);
  ~LentPermission();
  LentPermission(const LentPermission&) = delete;
  LentPermission& operator=(const LentPermission&) = delete;

 private:
  const HeldFile& file_;
  const mode_t mode_;
  const bool lent_;
};

// The folder whose changes matter.
struct WatchedFolder {
  std::string path;  // absolute, without symbolic links
  dev_t device = 0;

  // True for the folder itself too.
  [[nodiscard]] bool holds(std::string_view absolute) const;
  // Relative to the folder if that holds it; escaped and shortened.
  [[nodiscard]] std::string shown(std::string absolute) const;
};

// It follows symbolic links. If the result does not exist, errno tells why.
[[nodiscard]] HeldFile hold_path(const std::string& path);
// kUnsupported if /proc is not mounted.
[[nodiscard]] Result<HeldFile> hold_folder(const std::string& path);

}  // namespace strata::crash_test
