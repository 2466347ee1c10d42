// ZipWriter: streams a zip archive of files whose lengths are not known in advance.
//
// Files are stored as they are, with a data descriptor behind each; names are UTF-8; what is larger
// than 4 GiB uses the 64-bit fields. Source: PKWARE APPNOTE 6.3.9. Thread rule: one at a time.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/digest/checksum.h"

namespace strata::zip {

class ZipWriter {
 public:
  // The directory at the archive's end is kept in memory until then.
  static constexpr size_t kDirectoryBytesMax = 64 * kMiB;

  // Returns the local header, which precedes the file's bytes. name: see zip_name(); shorter than
  // 64 KiB.
  [[nodiscard]] std::string begin_file(std::string_view name, std::chrono::sys_seconds modified);
  // The file's next bytes, which the caller sends itself.
  void add(Bytes bytes);
  // Returns the data descriptor, which follows the file's bytes.
  [[nodiscard]] std::string end_file();
  // The end of the archive. Nothing is written after it.
  [[nodiscard]] std::string finish();
  [[nodiscard]] bool is_full() const noexcept { return directory_.size() > kDirectoryBytesMax; }

 private:
  std::string directory_;
  uint64_t files_ = 0;
  uint64_t offset_ = 0;  // of what comes next
  // The current file:
  std::string name_;
  std::chrono::sys_seconds modified_{};
  uint64_t begins_at_ = 0;
  uint64_t size_ = 0;
  std::unique_ptr<digest::Hasher> checksum_;
};

// The name that an object gets in an archive. Path segments that could escape the extraction folder
// (empty, "." and "..") are percent-encoded.
[[nodiscard]] std::string zip_name(std::string_view key);

}  // namespace strata::zip
