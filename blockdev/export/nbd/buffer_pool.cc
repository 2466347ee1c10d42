// BufferPool: size classes, arenas and memory accounting.
#include "blockdev/export/nbd/buffer_pool.h"

#include <sys/mman.h>

#include <algorithm>
#include <bit>
#include <utility>

#include "common/base/check.h"

namespace strata::nbd {
namespace {

// Idle buffers, and the arena of large buffers, may each take 1/kKeptDivisor of bytes_max.
constexpr uint64_t kKeptDivisor = 8;

}  // namespace

BufferPool::BufferPool(uint64_t bytes_max, ring::Ring& ring, MemoryAccount* memory) noexcept
    : kept_bytes_max_(std::min(kKeptBytesMax, bytes_max / kKeptDivisor)),
      ring_(ring),
      memory_(memory) {
  if (large_.bytes > bytes_max / kKeptDivisor) large_.buffer_bytes_max = 0;
}

bool BufferPool::charge(uint64_t bytes, Charge how) noexcept {
  if (memory_ == nullptr) return true;
  if (bytes > kSmallBytesMax) {
    return how == Charge::kOverLimit ? memory_->take_over_limit(bytes) : memory_->take(bytes);
  }
  memory_->take_always(bytes);
  return true;
}

void BufferPool::discharge(uint64_t bytes) noexcept {
  if (memory_ != nullptr) memory_->give_back(bytes);
}

// An idle buffer that kept the process over its limit would stop all requests of other sizes.
bool BufferPool::may_keep(uint64_t bytes) const noexcept {
  if (kept_bytes_ + bytes > kept_bytes_max_) return false;
  return memory_ == nullptr || (!memory_->is_short() && memory_->taken() <= memory_->capacity());
}

size_t BufferPool::class_of(uint64_t bytes) noexcept {
  CHECK(bytes > 0 && bytes <= kPayloadBytesMax);
  if (bytes <= kBufferBytesMin) return 0;
  return static_cast<size_t>(std::bit_width((bytes - 1) / kBufferBytesMin));
}

uint64_t BufferPool::occupied(uint64_t bytes) noexcept {
  return kBufferBytesMin << class_of(bytes);
}

void BufferPool::open_arena(Arena& arena) noexcept {
  if (memory_ != nullptr && !memory_->take_spare(arena.bytes)) return;
  // Tried only once until the pool is trimmed: a failure would repeat.
  arena.tried = true;
  constexpr size_t kHugePage = 2 * kMiB;
  arena.memory.reset(static_cast<std::byte*>(std::aligned_alloc(kHugePage, arena.bytes)));
  if (arena.memory == nullptr) return discharge(arena.bytes);
  // Without huge pages it is as good as other memory.
  if (&arena == &large_) (void)::madvise(arena.memory.get(), arena.bytes, MADV_HUGEPAGE);
  arena.registered = ring_.register_buffer({arena.memory.get(), arena.bytes}).ok();
  // Small buffers that are not registered are better off with the allocator.
  if (arena.registered || &arena != &small_) return;
  arena.memory.reset();
  discharge(arena.bytes);
}

void BufferPool::close_arena(Arena& arena) noexcept {
  if (arena.registered) ring_.unregister_buffer(arena.memory.get());
  if (arena.memory != nullptr) discharge(arena.bytes);
  arena = {.bytes = arena.bytes, .buffer_bytes_max = arena.buffer_bytes_max};
}

std::byte* BufferPool::take_from(Arena& arena, size_t index) noexcept {
  const uint64_t size = kBufferBytesMin << index;
  if (!arena.tried) open_arena(arena);
  if (arena.memory == nullptr) return nullptr;
  std::byte* buffer = nullptr;
  if (!arena.unused[index].empty()) {
    buffer = arena.unused[index].back();
    arena.unused[index].pop_back();
  } else if (arena.used + size <= arena.bytes) {
    buffer = arena.memory.get() + arena.used;
    arena.used += size;
  }
  if (buffer != nullptr) ++arena.in_use;
  return buffer;
}

std::byte* BufferPool::take(uint64_t bytes, Charge how) noexcept {
  const size_t index = class_of(bytes);
  const uint64_t size = kBufferBytesMin << index;
  Arena& arena = size <= small_.buffer_bytes_max ? small_ : large_;
  if (size <= arena.buffer_bytes_max) {
    if (std::byte* const buffer = take_from(arena, index)) return buffer;
  }
  if (!kept_[index].empty()) {
    std::byte* const buffer = kept_[index].back().release();
    kept_[index].pop_back();
    kept_bytes_ -= size;
    return buffer;
  }
  if (!charge(size, how)) return nullptr;
  auto* const buffer = static_cast<std::byte*>(std::aligned_alloc(kBufferBytesMin, size));
  if (buffer == nullptr) discharge(size);
  return buffer;
}

void BufferPool::give_back(std::byte* buffer, uint64_t bytes) noexcept {
  const size_t index = class_of(bytes);
  const uint64_t size = kBufferBytesMin << index;
  for (Arena* arena : {&small_, &large_}) {
    if (!arena->holds(buffer)) continue;
    --arena->in_use;
    return arena->unused[index].push_back(buffer);
  }
  std::unique_ptr<std::byte, Free> owned(buffer);
  if (!may_keep(size)) {
    owned.reset();
    return discharge(size);
  }
  kept_[index].push_back(std::move(owned));
  kept_bytes_ += size;
}

void BufferPool::trim() noexcept {
  for (auto& buffers : kept_) {
    buffers.clear();
    buffers.shrink_to_fit();
  }
  discharge(std::exchange(kept_bytes_, 0));
  for (Arena* arena : {&small_, &large_}) {
    if (arena->in_use == 0) close_arena(*arena);
  }
}

}  // namespace strata::nbd
