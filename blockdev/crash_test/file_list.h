// FileList: the files of a folder tree with their sizes and checksums, within fixed limits.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::crash_test {

struct ListLimits {
  uint64_t files = 100'000;
  uint64_t depth = 64;
  uint64_t names_bytes = 32 * kMiB;   // of all paths
  uint64_t file_bytes = 256 * kMiB;   // read from one file
  uint64_t content_bytes = 1 * kGiB;  // read from all; 0: no file is opened
};

struct FileInfo {
  uint32_t mode = 0;  // st_mode; 0 if it cannot be read
  uint64_t size = 0;  // of a regular file or a symbolic link
  uint64_t inode = 0;
  int64_t changed_ns = 0;   // st_ctim
  uint64_t read_bytes = 0;  // from its start
  uint32_t checksum = 0;    // of those
  bool zeroes = false;      // those are all zero
  bool complete = false;    // all its bytes were read, or all its entries are listed
  int error = 0;            // errno
  bool operator==(const FileInfo&) const = default;
};

// By path below the folder, which itself is ".". Backslashes and unprintable bytes are \xNN.
using FileList = std::map<std::string, FileInfo>;

// It follows no symbolic link and opens only folders and regular files. Without content it changes
// no access time.
[[nodiscard]] FileList list_files(const std::string& folder, const ListLimits& limits);

// For passing a list from one process of a run to another.
[[nodiscard]] Status save_file_list(const FileList& files, const std::string& path);
[[nodiscard]] Result<FileList> load_file_list(const std::string& path);

}  // namespace strata::crash_test
