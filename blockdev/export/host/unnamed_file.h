// UnnamedFile: a temporary file (O_TMPFILE) that gets its name only when it is complete. If the
// program ends before that, for any reason, the kernel removes the file.
//
// Thread rule: one thread.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::host {

class UnnamedFile {
 public:
  // An empty file on the filesystem of the folder. Filesystems that have no files without a name
  // (FAT, NFS) get one called `otherwise` in that folder, which the destructor removes, and so do
  // Ctrl-C and SIGTERM; one that SIGKILL left is replaced by the next.
  [[nodiscard]] static Result<UnnamedFile> create(const std::string& folder,
                                                  const std::string& otherwise, mode_t mode);
  // What create() does where the filesystem has no files without a name.
  [[nodiscard]] static Result<UnnamedFile> of_name(const std::string& folder,
                                                   const std::string& otherwise, mode_t mode);
  ~UnnamedFile();
  UnnamedFile(UnnamedFile&& other) noexcept;
  UnnamedFile& operator=(UnnamedFile&&) = delete;

  // Where this program and those that it runs find the file while this lives.
  [[nodiscard]] std::string path() const;
  [[nodiscard]] int descriptor() const noexcept { return fd_.get(); }
  // kTooLarge says what the filesystem can hold. For an empty file.
  [[nodiscard]] Status set_size(uint64_t size_bytes);
  // The user and group of that file, as far as this process may.
  void set_owner_of(const std::string& other) const;
  // Syncs the file and gives it that name, on the same filesystem. kAlreadyExists if the name is
  // taken.
  [[nodiscard]] Status give_name(const std::string& path);

 private:
  UnnamedFile(UniqueFd fd, std::string temporary);
  UniqueFd fd_;
  std::string temporary_;  // its name until then; empty: it has none
};

}  // namespace strata::host
