// CachedPages: inspects a file's pages in the page cache through a memory mapping, piece by piece.
//
// Unmapping interrupts every core that runs the process, and costs nearly as much as verifying a
// piece. So one mapping (a window) serves several pieces, as long as the process has few windows.
//
// A concurrent truncation or a memory error raises SIGBUS in the reader, so the first mapping
// installs a process-wide handler. Within the piece that this thread is reading, it replaces the
// lost page with zeros, which fail the checksum, and the reader continues. Any other SIGBUS goes to
// the previous handler.
//
// Thread rule: one thread at a time. Nothing blocks.
#pragma once

#include <cstdint>
#include <functional>

#include "common/base/bytes.h"
#include "common/runtime/io/file_system.h"

namespace strata::io {

class CachedPages {
 public:
  static constexpr size_t kBytesMax = kMiB;

  // The size of a window, and the limit per process: mapped pages count as resident memory.
  static constexpr size_t kWindowBytes = 8 * kMiB;
  static constexpr size_t kWindowsMax = 8;

  // The file outlives this. end: the file offset at which the expected reads end.
  CachedPages(const File& file, uint64_t end) noexcept : file_(file), end_(end) {}
  CachedPages(const CachedPages&) = delete;
  CachedPages& operator=(const CachedPages&) = delete;
  ~CachedPages() { unmap(); }

  using Visitor = std::function<Result<bool>(Bytes)>;
  // Returns the result of `visit` for the piece, which is valid during that call. False without a
  // call: not all of it is in memory, it passes the file's end, or the file cannot be mapped.
  // length: 1 to kBytesMax.
  [[nodiscard]] Result<bool> inspect(uint64_t offset, size_t length, const Visitor& visit);

 private:
  [[nodiscard]] bool map(uint64_t first, size_t bytes) noexcept;
  void unmap() noexcept;
  const File& file_;
  uint64_t end_;
  MutableBytes mapped_;
  uint64_t mapped_offset_ = 0;
  bool is_window_ = false;  // the mapping is kept for the next piece
};

}  // namespace strata::io
