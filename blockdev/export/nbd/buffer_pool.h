// BufferPool: a per-thread pool of page-aligned buffers for NBD request payloads.
//
// Small buffers come from an arena that is registered with the ring, so the kernel does not pin
// their pages for each request; if registration fails, that arena is not used. Large buffers come
// from a second arena, on huge pages if available, so 1 MiB is a few disk segments and not 256.
//
// Sizes are powers of two from 4 KiB to 32 MiB. In steady state the allocator is not called. At
// most kKeptBytesMax of idle buffers are kept. BufferQuota decides who gets a buffer.
//
// Thread rule: one thread.
#pragma once

#include <array>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <vector>

#include "blockdev/export/nbd/protocol.h"
#include "common/base/bytes.h"
#include "common/base/memory_account.h"
#include "common/runtime/ring/ring.h"

namespace strata::nbd {

class BufferPool {
 public:
  static constexpr uint64_t kBufferBytesMin = 4096;
  static constexpr uint64_t kKeptBytesMax = 32 * kMiB;

  // Sizes of the arenas, and of the largest buffers in them.
  static constexpr uint64_t kArenaBytes = 4 * kMiB;
  static constexpr uint64_t kArenaBufferBytesMax = 128 * kKiB;
  static constexpr uint64_t kLargeArenaBytes = 16 * kMiB;
  static constexpr uint64_t kLargeArenaBufferBytesMax = 2 * kMiB;
  // Buffers of up to this size are charged whatever the process's limit says.
  static constexpr uint64_t kSmallBytesMax = 128 * kKiB;

  // How take() charges a larger buffer to the process, if no idle one fits.
  enum class Charge : uint8_t { kWithinLimit, kOverLimit };

  // bytes_max: about the most that will be in use. ring: the thread's. memory: the account that
  // allocations are charged to, or null. Both outlive this.
  BufferPool(uint64_t bytes_max, ring::Ring& ring, MemoryAccount* memory) noexcept;
  ~BufferPool() { trim(); }
  BufferPool(const BufferPool&) = delete;
  BufferPool& operator=(const BufferPool&) = delete;

  // What a request of `bytes` (1 to kPayloadBytesMax) occupies.
  [[nodiscard]] static uint64_t occupied(uint64_t bytes) noexcept;

  // Returns occupied(bytes) uninitialized bytes; nullptr if the process's memory budget or the
  // system's memory is exhausted.
  [[nodiscard]] std::byte* take(uint64_t bytes, Charge how) noexcept;
  void give_back(std::byte* buffer, uint64_t bytes) noexcept;
  // Frees the idle buffers, and each arena that has none in use.
  void trim() noexcept;

 private:
  struct Free {
    void operator()(std::byte* memory) const noexcept { std::free(memory); }
  };
  static constexpr size_t kClasses = 14;  // 4 KiB << 13 = 32 MiB
  static_assert(kBufferBytesMin << (kClasses - 1) == kPayloadBytesMax);
  [[nodiscard]] static size_t class_of(uint64_t bytes) noexcept;

  struct Arena {
    uint64_t bytes = 0;
    uint64_t buffer_bytes_max = 0;
    std::unique_ptr<std::byte, Free> memory{};
    bool tried = false;
    bool registered = false;
    uint32_t in_use = 0;  // buffers
    uint64_t used = 0;    // bytes carved into buffers so far; a buffer keeps its size class
    std::array<std::vector<std::byte*>, kClasses> unused{};

    [[nodiscard]] bool holds(const std::byte* buffer) const noexcept {
      return memory != nullptr && buffer >= memory.get() && buffer < memory.get() + bytes;
    }
  };
  [[nodiscard]] std::byte* take_from(Arena& arena, size_t index) noexcept;
  void open_arena(Arena& arena) noexcept;
  [[nodiscard]] bool charge(uint64_t bytes, Charge how) noexcept;
  void discharge(uint64_t bytes) noexcept;
  [[nodiscard]] bool may_keep(uint64_t bytes) const noexcept;
  void close_arena(Arena& arena) noexcept;

  std::array<std::vector<std::unique_ptr<std::byte, Free>>, kClasses> kept_;
  const uint64_t kept_bytes_max_;
  ring::Ring& ring_;
  MemoryAccount* const memory_;
  Arena small_{.bytes = kArenaBytes, .buffer_bytes_max = kArenaBufferBytesMax};
  Arena large_{.bytes = kLargeArenaBytes, .buffer_bytes_max = kLargeArenaBufferBytesMax};
  uint64_t kept_bytes_ = 0;
};

}  // namespace strata::nbd
