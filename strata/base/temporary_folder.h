// TemporaryFolder: a private folder that does not outlast its process, however that ends.
//
// The destructor removes it. After a kill, a small child process does. If that was killed too, the
// next TemporaryFolder in the same parent does: the owner holds a lock on a file in the folder, and
// only a folder that has this file, unlocked, counts as abandoned. The file holds the folder's
// path, so that a copy of the folder does not count. What others use of a folder stays until
// they have done (folder_removal.h).
#pragma once

#include <sys/types.h>

#include <memory>
#include <string>
#include <vector>

#include "common/base/result.h"
#include "common/base/unique_fd.h"
#include "strata/base/folder_removal.h"

namespace strata::app {

// TMPDIR, or /tmp.
[[nodiscard]] std::string temporary_directory();

class TemporaryFolder {
 public:
  // Makes PARENT/strata-XXXXXX, and the parent if it is missing; empty: temporary_directory(). It
  // forks, so call it before any thread starts.
  [[nodiscard]] static Result<std::unique_ptr<TemporaryFolder>> create(const std::string& parent);
  ~TemporaryFolder();
  TemporaryFolder(const TemporaryFolder&) = delete;
  TemporaryFolder& operator=(const TemporaryFolder&) = delete;

  // The paths of this user's temporary folders in `parent` whose processes are running.
  [[nodiscard]] static std::vector<std::string> in_use(const std::string& parent);
  // Whether `path` is a temporary folder, or is missing and has the name of one.
  [[nodiscard]] static bool is_or_was(const std::string& path);
  // If `path` is or lies in an abandoned folder, also one of the Python package, that folder is no
  // longer temporary. Call it before anything lasting is put at a path of the user's choice.
  [[nodiscard]] static Status keep_if_abandoned(const std::string& path);

  // Absolute, without symbolic links.
  [[nodiscard]] const std::string& path() const noexcept { return path_; }

 private:
  explicit TemporaryFolder(std::string path) : path_(std::move(path)) {}
  [[nodiscard]] Status lock();
  [[nodiscard]] Status start_cleaner();

  const std::string path_;
  UniqueFd lock_;
  UniqueFd to_cleaner_;  // the cleaner waits for it to close
  pid_t cleaner_ = -1;
};

}  // namespace strata::app
