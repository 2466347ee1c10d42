// LocalImage: an open file of this host that an image is read from, or a temporary one.
//
// Thread rule: one thread.
#pragma once

#include <sys/stat.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "blockdev/device/image/disk_image.h"
#include "blockdev/export/host/unnamed_file.h"
#include "common/base/unique_fd.h"

namespace strata::host {

class LocalImage final : public image::ImageFile {
 public:
  // A file or a block device, opened with the rights of this process.
  [[nodiscard]] static Result<std::shared_ptr<LocalImage>> open(const std::string& path);
  // name: for messages.
  [[nodiscard]] static Result<std::shared_ptr<LocalImage>> of(UniqueFd fd, const std::string& name);
  // Keeps a temporary file that has been written.
  [[nodiscard]] static Result<std::shared_ptr<LocalImage>> of(UnnamedFile file);

  // When it was opened; after accept_writers(), also what a file has grown since.
  [[nodiscard]] uint64_t size_bytes() const override;
  [[nodiscard]] Status read(uint64_t offset, MutableBytes to) override;
  [[nodiscard]] uint64_t next_data(uint64_t offset) const override;

  // By this path a child process opens the very same file, whatever becomes of its name.
  [[nodiscard]] std::string path() const;
  [[nodiscard]] bool is_block_device() const noexcept { return S_ISBLK(opened_.st_mode); }
  // Whether the file was written to since it was opened.
  [[nodiscard]] bool changed() const;
  // For a copy: keeps writers out while this object lives. kConflict if it is being written.
  [[nodiscard]] Status lock_for_copy();
  // Looks again for the writers that no lock keeps out, such as a mount, and for what one
  // has written since the file was opened.
  [[nodiscard]] Status check_no_writer() const;
  // The user accepts a copy that is of no one moment: changed() is false from now on.
  void accept_writers() noexcept { accepts_writers_ = true; }
  [[nodiscard]] bool accepts_writers() const noexcept { return accepts_writers_; }
  // Whether writers are accepted, and there is one.
  [[nodiscard]] bool has_accepted_writer() const {
    return accepts_writers_ && !check_no_writer().ok();
  }

 private:
  LocalImage() = default;

  UniqueFd fd_;
  std::string name_;
  struct stat opened_{};
  uint64_t size_ = 0;
  bool accepts_writers_ = false;
  std::optional<UnnamedFile> temporary_;
};

// Puts a file's name into a child process's message, wherever that has the path it was given.
[[nodiscard]] Error with_file_name(Error error, const std::string& path, const std::string& name);

// An empty temporary file in that folder, which only this user can read.
[[nodiscard]] Result<UnnamedFile> scratch_file(const std::string& folder, std::string_view what);

// Writes the bytes into a file of zeroes in `folder`, which stays sparse. kNoSpace before the
// filesystem falls below the server's reserve.
[[nodiscard]] Status write_sparse(const UnnamedFile& file, const std::string& folder,
                                  uint64_t offset, Bytes bytes);

// Writes a program's standard output into an empty file in the same way.
[[nodiscard]] Status write_output_sparse(const std::vector<std::string>& command, UnnamedFile& file,
                                         const std::string& folder);

}  // namespace strata::host
