// ImageFiles: the open files of an image in place, and the rule for which of them a server may use.
//
// The command opens the files that an image names with the rights of its user, and gives the server
// their digest. The server opens them itself, at each start, and goes on only if its digest is the
// same. So a changed header or link cannot lead it to another file.
//
// Thread rule: the const methods from any thread.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "blockdev/export/host/image_chain.h"

namespace strata::qemu {

class ImageFiles {
 public:
  using OpenNamed = std::function<Result<UniqueFd>(const std::string& path, bool writes)>;
  struct File {
    UniqueFd fd;
    std::string real_path;
    bool written = false;
    off_t size_bytes = 0;  // when it was opened
  };

  // path: without links. writes: to the image, its extents and its data file. kInvalidArgument if
  // that cannot be done in place; kUnsupported if the type is not served at all.
  [[nodiscard]] static Result<ImageFiles> open(const std::string& path, image::Type type,
                                               bool writes, const OpenNamed& open_named);

  // Of the path, owner, group, permissions and use of each named file; empty if there is none.
  [[nodiscard]] const std::string& digest() const noexcept { return digest_; }
  // The image itself is the first.
  [[nodiscard]] const std::vector<File>& all() const noexcept { return files_; }
  [[nodiscard]] image::Type type() const noexcept { return type_; }
  [[nodiscard]] bool writes() const noexcept { return files_.front().written; }

  // Locks each file for as long as any copy of its descriptor is open. kConflict if one is in use.
  [[nodiscard]] Status lock() const;
  // An error if a file is no longer at its path, or shorter than it was.
  [[nodiscard]] Status check_in_place() const;
  // An error if the process has any other file open for writing that has a name.
  [[nodiscard]] Status check_writes_no_other(pid_t process) const;
  // Reads the headers again; they may name only these files. folder: for temporary files.
  [[nodiscard]] Result<host::ImageChain> chain(host::ChainUse use, const std::string& folder) const;

 private:
  ImageFiles() = default;
  [[nodiscard]] Status add(UniqueFd fd, const std::string& name, bool written);
  [[nodiscard]] Result<std::shared_ptr<host::LocalImage>> view(const std::string& name,
                                                               bool written) const;

  image::Type type_ = image::Type::kRaw;
  std::vector<File> files_;
  std::map<std::pair<std::string, bool>, size_t> by_name_and_use_;
  std::string digest_;
};

// The type of an image file, by --format or its first bytes. kUnsupported if it is packed.
[[nodiscard]] Result<image::Type> type_in_place(const std::string& path, const std::string& format);

}  // namespace strata::qemu
