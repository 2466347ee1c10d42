// SlabPool: slab allocation, and a free list per size class.
#include "blockdev/volume/snapshot/slab_pool.h"

#include <bit>
#include <cstdlib>

#include "common/base/check.h"

namespace strata::snapshot {

std::shared_ptr<SlabPool> SlabPool::create(size_t slabs_max, MemoryAccount* memory) {
  return std::shared_ptr<SlabPool>(new SlabPool(slabs_max, memory));
}

SlabPool::~SlabPool() {
  for (std::byte* slab : slabs_) std::free(slab);
  if (memory_ != nullptr) memory_->give_back(slabs_.size() * kSlabBytes);
}

SlabPool::Piece SlabPool::take(size_t blocks) {
  CHECK(blocks >= 1 && blocks <= kPieceBlocksMax);
  const auto size_class = static_cast<size_t>(std::bit_width(blocks - 1));
  const MutexLock lock(mutex_);
  std::vector<std::byte*>& unused = unused_[size_class];
  if (unused.empty() && !add_slab(size_class)) return {};
  std::byte* const piece = unused.back();
  unused.pop_back();
  return {piece, Releaser{shared_from_this(), size_class}};
}

bool SlabPool::add_slab(size_t size_class) {
  if (slabs_.size() >= slabs_max_) return false;
  // Spare memory only: the caller can fall back to the scratch file.
  if (memory_ != nullptr && !memory_->take_spare(kSlabBytes)) return false;
  auto* const slab = static_cast<std::byte*>(std::aligned_alloc(kBlockBytes, kSlabBytes));
  if (slab == nullptr) {
    if (memory_ != nullptr) memory_->give_back(kSlabBytes);
    return false;
  }
  slabs_.push_back(slab);
  const size_t piece_bytes = kBlockBytes << size_class;
  // Reserve enough that release() never allocates.
  unused_[size_class].reserve(slabs_.size() * (kSlabBytes / piece_bytes));
  for (size_t at = 0; at < kSlabBytes; at += piece_bytes) {
    unused_[size_class].push_back(slab + at);
  }
  return true;
}

void SlabPool::give_back(std::byte* piece, size_t size_class) noexcept {
  const MutexLock lock(mutex_);
  unused_[size_class].push_back(piece);
}

}  // namespace strata::snapshot
