// FolderLock: a lock between processes that leaves nothing behind. It is a folder, which its holder
// may fill.
//
// Thread rule: one thread.
#pragma once

#include <string>
#include <utility>

#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::app {

class FolderLock {
 public:
  // Makes the folder (mode 0700) if it is missing, and waits for its holder. kConflict after two
  // minutes, naming `what`.
  [[nodiscard]] static Result<FolderLock> take(const std::string& path, const std::string& what);
  FolderLock(FolderLock&&) noexcept = default;
  FolderLock& operator=(FolderLock&&) = delete;
  // Removes the folder if it is empty.
  ~FolderLock();

  [[nodiscard]] const std::string& path() const noexcept { return path_; }

 private:
  FolderLock(std::string path, UniqueFd folder)
      : path_(std::move(path)), folder_(std::move(folder)) {}

  std::string path_;
  UniqueFd folder_;
};

}  // namespace strata::app
