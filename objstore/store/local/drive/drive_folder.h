// A drive's folder: locking it, checking and repairing it before the drive opens, and detecting
// that it was unmounted or moved afterwards. The functions block.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "common/runtime/io/file_system.h"
#include "objstore/store/local/drive/identity.h"

namespace strata::drive {

// A drive's folder, locked and held open. The drive uses it through files() alone: the disk can be
// unmounted at any moment, and the bare path then means the empty mount point.
struct FolderLock {
  io::PinnedFolder folder;
  std::unique_ptr<io::FileLock> file;
  io::FileInfo when_locked;  // of the folder

  [[nodiscard]] io::FileSystem& files() const noexcept { return *folder.files; }
  // files() stays valid, and fails from now on.
  void release() {
    folder.handle.reset();
    file.reset();
  }
};

// What a directory holds, before it is opened.
struct DriveFolder {
  FolderLock lock;
  std::optional<Identity> identity;  // absent: the folder is empty
};
// Makes the folder if it is missing and locks it. kConflict if another process has it open;
// kUnsupported or kCorrupt for an identity that this program must not touch; kInvalidArgument with
// kReasonForeignFolder for a folder with other things in it.
[[nodiscard]] Result<DriveFolder> lock_folder(io::FileSystem& unpinned, const std::string& path);
inline constexpr std::string_view kReasonForeignFolder = "foreign_folder";
// kCorrupt with kReasonIndexDamaged if the drive has been in use and has no index. A new, empty one
// would make everything read as absent, and every blob file would be swept.
[[nodiscard]] Status check_index_is_there(io::FileSystem& files, const std::string& path);
// Whether the index is missing, or was found damaged (Drive::mark_index_damaged).
[[nodiscard]] bool is_index_damaged(io::FileSystem& files, const std::string& path);
// Corrects single flipped bits in the index's files (flipped_bits.h) and returns their number. If
// all files then verify, clears Drive::mark_index_damaged's marker. The folder must be locked.
[[nodiscard]] Result<size_t> repair_index(io::FileSystem& files, const std::string& path);
// Moves the index away, so that the drive opens as one that holds nothing. For a drive whose folder
// is locked, and that others can fill.
[[nodiscard]] Status discard_index(io::FileSystem& files, const std::string& path);
inline constexpr std::string_view kIndexFolder = "index";
inline constexpr std::string_view kBlobsFolder = "blobs";
inline constexpr std::string_view kRewriteSuffix = ".new";
inline constexpr std::string_view kIndexDamagedName = "index.damaged";

// The folder of an open drive. Thread rule: any thread.
class OpenFolder {
 public:
  OpenFolder(io::FileSystem& unpinned, std::string path, FolderLock lock)
      : unpinned_(unpinned), path_(std::move(path)), lock_(std::move(lock)) {}

  [[nodiscard]] const std::string& path() const noexcept { return path_; }
  // Reaches the locked folder, wherever it is now.
  [[nodiscard]] io::FileSystem& files() const noexcept { return lock_.files(); }
  // Reaches whatever is at the path now.
  [[nodiscard]] io::FileSystem& unpinned_files() const noexcept { return unpinned_; }
  // Whether the path no longer leads to the locked folder.
  [[nodiscard]] bool has_moved() const;
  // Whether it has moved or has been emptied.
  [[nodiscard]] bool is_gone() const;
  void release() { lock_.release(); }

 private:
  io::FileSystem& unpinned_;
  const std::string path_;
  FolderLock lock_;
};

}  // namespace strata::drive
