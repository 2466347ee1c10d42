// DriveList: the drive folders, both configured and added at run time. DATA/drives records the
// added drives, so that the next start opens them, and the removed default drives, so that it
// skips them.
//
// Thread rule: any thread.
#pragma once

#include <string>
#include <vector>

#include "common/base/mutex.h"
#include "common/base/result.h"
#include "common/runtime/io/file_system.h"

namespace strata::app {

inline constexpr size_t kDriveListBytesMax = 256 * kKiB;
inline constexpr size_t kRememberedMax = 64;

class DriveList {
 public:
  // configured: from the options. by_default: they are the defaults. `files` outlives the list.
  // kCorrupt if the file is damaged.
  [[nodiscard]] static Result<std::unique_ptr<DriveList>> open(io::FileSystem& files,
                                                               const std::string& data,
                                                               std::vector<std::string> configured,
                                                               bool by_default);

  // All drive folders, without duplicates.
  [[nodiscard]] std::vector<std::string> paths() const;
  // Those of them that were added at run time.
  [[nodiscard]] std::vector<std::string> added() const;
  // Adds a folder, and writes the list before returning. True if it is new.
  [[nodiscard]] Result<bool> remember(const std::string& path);
  // Removes a folder unless --drive names it, and writes the list before returning.
  [[nodiscard]] Status forget(const std::string& path);

 private:
  DriveList(io::FileSystem& files, std::string file, std::vector<std::string> configured,
            bool by_default)
      : files_(files),
        file_(std::move(file)),
        configured_(std::move(configured)),
        by_default_(by_default) {}
  [[nodiscard]] Status parse(std::string_view text) REQUIRES(mutex_);
  [[nodiscard]] Status write() const REQUIRES(mutex_);

  io::FileSystem& files_;
  const std::string file_;
  const std::vector<std::string> configured_;
  const bool by_default_;
  mutable Mutex mutex_;
  std::vector<std::string> remembered_ GUARDED_BY(mutex_);
  std::vector<std::string> left_ GUARDED_BY(mutex_);  // default drives that were removed
};

// The absolute path without "." and "..". Symbolic links are not resolved.
[[nodiscard]] std::string absolute_path(const std::string& path);

}  // namespace strata::app
