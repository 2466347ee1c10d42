// RunBuffers: buffer pools in three sizes for blob file I/O. A run is a range of consecutive
// blocks.
//
// Thread rule: any thread. It outlives its buffers.
#pragma once

#include <algorithm>

#include "common/base/buffer_pool.h"
#include "common/base/memory_account.h"
#include "objstore/store/local/drive/blob_file.h"

namespace strata::store::local {

class RunBuffers {
 public:
  // The buffer sizes for short transfers, and for when memory is tight.
  static constexpr uint64_t kLeastBytes = drive::kBlockBytes;
  static constexpr uint64_t kFewBytes = 4 * drive::kBlockBytes;

  // limit_bytes: the total memory limit. The pools retain a small fraction of it.
  explicit RunBuffers(uint64_t limit_bytes)
      : least_(kLeastBytes, kept(limit_bytes, kLeastBytes)),
        few_(kFewBytes, kept(limit_bytes, kFewBytes)),
        whole_(drive::kRunBytesMax, kept(limit_bytes, drive::kRunBytesMax)) {}

  // The size of the buffer that take(bytes) gives; bytes: at most drive::kRunBytesMax.
  [[nodiscard]] static constexpr uint64_t size_for(uint64_t bytes) noexcept {
    if (bytes <= kLeastBytes) return kLeastBytes;
    return bytes <= kFewBytes ? kFewBytes : drive::kRunBytesMax;
  }
  [[nodiscard]] BufferPool::Buffer take(uint64_t bytes) {
    if (bytes <= kLeastBytes) return least_.take();
    return bytes <= kFewBytes ? few_.take() : whole_.take();
  }

 private:
  static constexpr uint64_t kKeptMax = 16;
  static constexpr uint64_t kKeptDivisor = 64;
  [[nodiscard]] static size_t kept(uint64_t limit_bytes, uint64_t buffer_bytes) noexcept {
    return std::clamp<uint64_t>(limit_bytes / kKeptDivisor / buffer_bytes, 1, kKeptMax);
  }
  BufferPool least_;
  BufferPool few_;
  BufferPool whole_;
};

}  // namespace strata::store::local
