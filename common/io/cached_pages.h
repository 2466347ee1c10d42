// CachedPages: a file as it lies in the page cache, looked at piece by piece through a mapping.
//
// Taking a mapping away interrupts every core that runs the process, and costs nearly as much as
// checking a piece. So one mapping serves several pieces, while the process has few of those.
//
// Whoever cuts the file short meanwhile, or memory that breaks, raises SIGBUS where the piece is
// read. So the first mapping installs a handler, once for the process: within the piece that this
// thread looks at, the page that is gone becomes one of zeros, which no checksum matches, and the
// reader goes on. Any other SIGBUS is passed to the handler that was there before.
//
// Thread rule: one thread at a time. Nothing blocks.
#pragma once

#include <cstdint>
#include <functional>

#include "common/base/bytes.h"
#include "common/io/file_system.h"

namespace strata::io {

class CachedPages {
 public:
  static constexpr size_t kBytesMax = kMiB;

  // A mapping for several pieces, and how many the process may have: their pages count as resident.
  static constexpr size_t kWindowBytes = 8 * kMiB;
  static constexpr size_t kWindowsMax = 8;

  // The file outlives this. end: up to where in it pieces are expected.
  CachedPages(const File& file, uint64_t end) noexcept : file_(file), end_(end) {}
  CachedPages(const CachedPages&) = delete;
  CachedPages& operator=(const CachedPages&) = delete;
  ~CachedPages() { unmap(); }

  using Look = std::function<Result<bool>(Bytes)>;
  // What `look` says of the piece, which is valid during that call. False without a call: not all
  // of it is in memory, it passes the file's end, or the file cannot be mapped. length: 1 to
  // kBytesMax.
  [[nodiscard]] Result<bool> look_at(uint64_t offset, size_t length, const Look& look);

 private:
  [[nodiscard]] bool map(uint64_t first, size_t bytes) noexcept;
  void unmap() noexcept;
  const File& file_;
  uint64_t end_;
  MutableBytes mapped_;
  uint64_t mapped_offset_ = 0;
  bool is_window_ = false;  // it stays for the next piece
};

}  // namespace strata::io
