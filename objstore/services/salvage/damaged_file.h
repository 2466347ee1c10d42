// DamagedFile: reads a file of the old drive so that an I/O error loses only the affected pages.
//
// Thread rule: one thread at a time. Every call may block.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/runtime/io/file_system.h"

namespace strata::salvage {

// Whether the error means missing or unreadable data. Other errors (no permission, no descriptor)
// are fixable, so they abort the salvage and never count as a loss.
[[nodiscard]] bool is_damage(const Error& error);

class DamagedFile {
 public:
  // A missing or unreadable file opens as empty.
  [[nodiscard]] static Result<DamagedFile> open(io::FileSystem& files, const std::string& path);

  [[nodiscard]] bool is_missing() const noexcept { return file_ == nullptr; }
  [[nodiscard]] uint64_t size() const noexcept { return size_; }
  // Valid until the next call; shorter than asked only at the end of the file. Pages that give an
  // error read as zeros, which no checksum accepts.
  [[nodiscard]] std::string_view read(uint64_t offset, uint64_t bytes);
  // How many calls of read() have returned such zeros.
  [[nodiscard]] uint64_t failed_reads() const noexcept { return failed_reads_; }
  // Any read error that is not damage (see is_damage). Check it before trusting the data read.
  [[nodiscard]] Status status() const { return status_; }

 private:
  bool read_into(uint64_t offset, MutableBytes out);

  std::unique_ptr<io::File> file_;
  uint64_t size_ = 0;
  std::string window_;
  uint64_t window_at_ = 0;
  std::vector<uint64_t> failed_pages_;  // offsets of the window's unreadable pages
  uint64_t failed_reads_ = 0;
  Status status_;
};

}  // namespace strata::salvage
