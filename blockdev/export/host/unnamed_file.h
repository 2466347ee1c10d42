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
  // Creates an empty file on the folder's filesystem. Without O_TMPFILE (FAT, NFS) it is called
  // `fallback_name` in that folder, and the destructor, Ctrl-C and SIGTERM remove it. A file left
  // by SIGKILL is replaced next time.
  [[nodiscard]] static Result<UnnamedFile> create(const std::string& folder,
                                                  const std::string& fallback_name, mode_t mode);
  // The fallback of create() for filesystems without O_TMPFILE.
  [[nodiscard]] static Result<UnnamedFile> of_name(const std::string& folder,
                                                   const std::string& fallback_name, mode_t mode);
  ~UnnamedFile();
  UnnamedFile(UnnamedFile&& other) noexcept;
  UnnamedFile& operator=(UnnamedFile&&) = delete;

  // A path by which this process and its children can open the file while this object lives.
  [[nodiscard]] std::string path() const;
  [[nodiscard]] int descriptor() const noexcept { return fd_.get(); }
  // Extends the file with a hole. kTooLarge names the filesystem's limit, and empties the file.
  [[nodiscard]] Status set_size(uint64_t size_bytes);
  // Copies the owner and group of the file `other`, if permitted.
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
