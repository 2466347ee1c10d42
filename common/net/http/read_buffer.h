// ReadBuffer: a connection's receive buffer, which stays small while the connection is idle.
//
// Thread rule: a pool and its buffers belong to one event loop.
#pragma once

#include <memory>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/memory_account.h"

namespace strata::http {

// Recycles body buffers to avoid page faults.
class BlockPool {
 public:
  static constexpr size_t kBlockBytes = 128 * kKiB;
  static constexpr size_t kFreeBlocksMax = 32;

  // memory: charged for all blocks, including cached ones; null for no accounting.
  explicit BlockPool(MemoryAccount* memory = nullptr) noexcept : memory_(memory) {}
  ~BlockPool() { trim(); }
  BlockPool(const BlockPool&) = delete;
  BlockPool& operator=(const BlockPool&) = delete;

  // Null when memory is short; the caller then uses smaller pieces.
  [[nodiscard]] std::unique_ptr<std::byte[]> take();
  // Like take(), but never returns null.
  [[nodiscard]] std::unique_ptr<std::byte[]> take_always();
  void give(std::unique_ptr<std::byte[]> block);
  // Frees the cached blocks.
  void trim() noexcept;

 private:
  MemoryAccount* memory_;
  std::vector<std::unique_ptr<std::byte[]>> free_;
};

class ReadBuffer {
 public:
  // Buffer size of an idle connection.
  static constexpr size_t kIdleBytes = 4 * kKiB;
  // Buffer size for small bodies, and when no block is available.
  static constexpr size_t kLeanBytes = 16 * kKiB;

  explicit ReadBuffer(BlockPool& pool) noexcept : pool_(pool) {}
  ReadBuffer(const ReadBuffer&) = delete;
  ReadBuffer& operator=(const ReadBuffer&) = delete;
  ~ReadBuffer() { replace(nullptr, 0); }

  // Received and not consumed; valid until the next call that is not const.
  [[nodiscard]] Bytes bytes() const noexcept { return {data_.get() + begin_, end_ - begin_}; }
  [[nodiscard]] bool empty() const noexcept { return begin_ == end_; }
  [[nodiscard]] size_t capacity() const noexcept { return capacity_; }

  // Grows to at least `capacity` bytes in total. Moves the buffered data.
  void reserve(size_t capacity);
  // A whole block, or kLeanBytes when memory is short.
  void widen();
  // Where the next received bytes go: everything that is free; empty when the buffer is full.
  [[nodiscard]] MutableBytes space() noexcept;
  void commit(size_t received) noexcept;
  void consume(size_t used) noexcept;
  // Shrinks to kIdleBytes, or to fit the buffered data.
  void shrink();

 private:
  void replace(std::unique_ptr<std::byte[]> data, size_t capacity);

  BlockPool& pool_;
  std::unique_ptr<std::byte[]> data_;
  size_t capacity_ = 0;
  size_t begin_ = 0;
  size_t end_ = 0;
};

}  // namespace strata::http
