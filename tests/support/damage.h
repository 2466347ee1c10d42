// Ways to damage a file of a simulated disk, and a look at what a folder holds.
#pragma once

#include <array>
#include <map>
#include <string>
#include <vector>

#include "common/base/check.h"
#include "common/runtime/io/file_system.h"

namespace strata::tests {

// Doing it again undoes it.
inline void flip_in_file(io::FileSystem& disk, const std::string& path, uint64_t at,
                         unsigned bit = 2) {
  const auto file = disk.open(path, {.write = true}).value();
  std::array<std::byte, 1> one{};
  CHECK(file->read_at(at, one).value() == 1);
  one[0] ^= std::byte{1} << bit;
  CHECK(file->write_stable_at(at, one).ok());
}

inline void zero_in_file(io::FileSystem& disk, const std::string& path, uint64_t at, size_t bytes) {
  CHECK(disk.open(path, {.write = true}).value()->write_stable_at(at, ByteVector(bytes)).ok());
}

inline void cut_file(io::FileSystem& disk, const std::string& path, uint64_t bytes) {
  CHECK(disk.open(path, {.write = true}).value()->truncate(bytes).ok());
}

// Also true if only one of the disks has the file.
inline bool file_differs(io::FileSystem& one, io::FileSystem& other, const std::string& path) {
  const Result<ByteVector> a = io::read_file(one, path, kGiB);
  const Result<ByteVector> b = io::read_file(other, path, kGiB);
  return a.ok() && b.ok() ? *a != *b : a.ok() != b.ok();
}

// The paths in the folder whose name contains this, in order.
inline std::vector<std::string> paths_with(io::FileSystem& disk, const std::string& folder,
                                           std::string_view part) {
  const std::vector<std::string> names = disk.list(folder).value();
  std::vector<std::string> paths;
  for (const std::string& name : names) {
    if (name.find(part) != std::string::npos) paths.push_back(io::join_path(folder, name));
  }
  return paths;
}

using FolderContent = std::map<std::string, ByteVector>;
inline FolderContent folder_content(io::FileSystem& disk, const std::string& folder) {
  FolderContent content;
  for (const std::string& path : paths_with(disk, folder, "")) {
    content[path] = io::read_file(disk, path, kGiB).value();
  }
  return content;
}

inline void restore_folder(io::FileSystem& disk, const std::string& folder,
                           const FolderContent& content) {
  for (const std::string& path : paths_with(disk, folder, "")) CHECK(disk.remove_file(path).ok());
  for (const auto& [path, bytes] : content) CHECK(io::write_file_atomic(disk, path, bytes).ok());
}

}  // namespace strata::tests
