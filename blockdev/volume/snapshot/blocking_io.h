// BlockingIo: synchronous I/O on a BlockDevice through a private ring, for threads that have no
// event loop.
//
// Thread rule: one thread, the one that made it.
#pragma once

#include <cstdlib>
#include <memory>
#include <span>

#include "blockdev/device/block_device.h"
#include "common/base/result.h"
#include "common/base/thread_checker.h"

namespace strata::snapshot {

// A 512 KiB buffer, aligned for direct I/O.
class ChunkBuffer {
 public:
  // kNoSpace if there is no memory.
  [[nodiscard]] static Result<ChunkBuffer> create();
  [[nodiscard]] MutableBytes bytes() noexcept;
  [[nodiscard]] Bytes bytes() const noexcept;

 private:
  struct Free {
    void operator()(std::byte* memory) const noexcept { std::free(memory); }
  };
  std::unique_ptr<std::byte, Free> memory_;
};

class BlockingIo {
 public:
  // The device outlives this.
  [[nodiscard]] static Result<std::unique_ptr<BlockingIo>> open(device::BlockDevice& device);
  ~BlockingIo();
  BlockingIo(const BlockingIo&) = delete;
  BlockingIo& operator=(const BlockingIo&) = delete;

  // Reads one chunk of a device of size_bytes, zero-padded past the device's end.
  [[nodiscard]] Status read_chunk(uint64_t chunk, uint64_t size_bytes, MutableBytes into);
  // A device offset and its buffer.
  struct Piece {
    uint64_t offset = 0;
    MutableBytes into;
  };
  // Reads all pieces concurrently.
  [[nodiscard]] Status read(std::span<const Piece> pieces);
  // Writes all pieces concurrently; an all-zero piece may become a hole.
  [[nodiscard]] Status write(std::span<const Piece> pieces);
  // The extents of the range from its start, as many as fit in `into`; empty if the device cannot
  // report them.
  [[nodiscard]] std::span<const device::Extent> extents(uint64_t offset, uint64_t length,
                                                        std::span<device::Extent> into);
  [[nodiscard]] Status write_chunk(uint64_t chunk, uint64_t size_bytes, Bytes from);
  [[nodiscard]] Status flush();

 private:
  explicit BlockingIo(bool knows_extents) noexcept : knows_extents_(knows_extents) {}
  [[nodiscard]] Status run(device::Op op, uint64_t offset, MutableBytes buffer);
  [[nodiscard]] Status run_all(std::span<const Piece> pieces, bool write);
  void turn() REQUIRES(thread_);

  const bool knows_extents_;
  ThreadChecker thread_;
  std::unique_ptr<ring::Ring> ring_ GUARDED_BY(thread_);
  std::unique_ptr<device::BlockQueue> queue_ GUARDED_BY(thread_);
};

}  // namespace strata::snapshot
