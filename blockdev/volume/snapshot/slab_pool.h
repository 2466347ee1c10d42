// SlabPool: a bounded memory pool for the copy-before-write blocks of a snapshot in progress.
//
// Pieces have 1, 2, 4 or 8 blocks. Slabs are allocated on demand, and each is cut into reusable
// pieces of one size. All slabs are freed with the pool.
//
// Thread rule: from any thread.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "common/base/memory_account.h"
#include "common/base/mutex.h"

namespace strata::snapshot {

class SlabPool : public std::enable_shared_from_this<SlabPool> {
 public:
  static constexpr size_t kBlockBytes = 4096;
  static constexpr size_t kPieceBlocksMax = 8;
  static constexpr size_t kSlabBytes = size_t{256} * 1024;
  // 128 MiB.
  static constexpr size_t kSlabsMax = 512;

  struct Releaser {
    std::shared_ptr<SlabPool> pool;
    size_t size_class = 0;
    void operator()(std::byte* piece) const noexcept { pool->give_back(piece, size_class); }
  };
  // Aligned for direct I/O. Keeps the pool alive.
  using Piece = std::unique_ptr<std::byte, Releaser>;

  // memory: the account charged for the slabs, or null; outlives this.
  [[nodiscard]] static std::shared_ptr<SlabPool> create(size_t slabs_max = kSlabsMax,
                                                        MemoryAccount* memory = nullptr);
  ~SlabPool();
  SlabPool(const SlabPool&) = delete;
  SlabPool& operator=(const SlabPool&) = delete;

  // A buffer of 1 to kPieceBlocksMax blocks; nullptr if the pool is exhausted.
  [[nodiscard]] Piece take(size_t blocks);

 private:
  static constexpr size_t kSizeClasses = 4;
  SlabPool(size_t slabs_max, MemoryAccount* memory) : slabs_max_(slabs_max), memory_(memory) {}
  [[nodiscard]] bool add_slab(size_t size_class) REQUIRES(mutex_);
  void give_back(std::byte* piece, size_t size_class) noexcept;

  const size_t slabs_max_;
  MemoryAccount* const memory_;
  Mutex mutex_;
  std::vector<std::byte*> slabs_ GUARDED_BY(mutex_);
  std::array<std::vector<std::byte*>, kSizeClasses> unused_ GUARDED_BY(mutex_);
};

}  // namespace strata::snapshot
