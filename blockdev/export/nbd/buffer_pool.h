// BufferPool: a per-thread pool of page-aligned buffers for NBD request payloads.
//
// Small buffers come from an arena that is registered with the ring, so the kernel does not pin
// their pages for each request; if registration fails, that arena is not used. Large buffers come
// from a second arena, on huge pages if available, so 1 MiB is a few disk segments and not 256.
//
// Sizes are powers of two from 4 KiB to 32 MiB. In steady state the allocator is not called. At
// most kKeptBytesMax of idle buffers are kept. About bytes_max are in use at a time, provided that
// callers check may_take() before they allocate for a client.
//
// Fair shares: a connection may hold up to a third as much as remains free. So a lone connection
// gets a quarter of the total, and many greedy ones still leave capacity for new ones. Each is
// guaranteed kGuaranteedBytes, and a reserve serves the first request of a connection that holds
// nothing.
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
  // Guaranteed to each connection: 32 requests of 4 KiB.
  static constexpr uint64_t kGuaranteedBytes = 128 * kKiB;

  // bytes_max: at least kPayloadBytesMax. ring: the thread's. memory: the account that allocations
  // are charged to, or null. Both outlive this.
  BufferPool(uint64_t bytes_max, ring::Ring& ring, MemoryAccount* memory) noexcept;
  ~BufferPool() { close_arenas(); }
  BufferPool(const BufferPool&) = delete;
  BufferPool& operator=(const BufferPool&) = delete;

  // Allowed beyond the limit, so that the largest request fits beside others' guaranteed bytes.
  static constexpr uint64_t kSlackBytes = 4 * kMiB;
  // A first request of up to kFirstBytes may exceed the limit by 1/kReserveDivisor of it: clients
  // that hold much and read no replies must not lock out the next one.
  static constexpr uint64_t kFirstBytes = kMiB;
  static constexpr uint64_t kReserveDivisor = 4;

  // Whether a connection that holds `held` bytes may take `more`, when `out` of `bytes_max` are in
  // use. If it holds nothing it may take all that is left, because one request can be that large.
  [[nodiscard]] static bool is_fair(uint64_t held, uint64_t more, uint64_t out,
                                    uint64_t bytes_max) noexcept {
    if (held + more <= kGuaranteedBytes) return true;
    if (held == 0) {
      const uint64_t reserve = more <= kFirstBytes ? bytes_max / kReserveDivisor : kSlackBytes;
      return out + more <= bytes_max + reserve;
    }
    return 3 * held + more + out <= bytes_max;
  }
  [[nodiscard]] bool may_take(uint64_t held, uint64_t more) const noexcept {
    return is_fair(held, more, bytes_out_, bytes_max_);
  }
  // What a request of `bytes` (1 to kPayloadBytesMax) occupies.
  [[nodiscard]] static uint64_t occupied(uint64_t bytes) noexcept;

  // Returns occupied(bytes) uninitialized bytes; nullptr if the process's memory budget or the
  // system's memory is exhausted.
  [[nodiscard]] std::byte* take(uint64_t bytes) noexcept;
  void give_back(std::byte* buffer, uint64_t bytes) noexcept;
  // Frees the idle buffers. None may be in use.
  void release() noexcept;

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
    uint64_t used = 0;  // bytes carved into buffers so far; a buffer keeps its size class
    std::array<std::vector<std::byte*>, kClasses> unused{};

    [[nodiscard]] bool holds(const std::byte* buffer) const noexcept {
      return memory != nullptr && buffer >= memory.get() && buffer < memory.get() + bytes;
    }
  };
  [[nodiscard]] std::byte* take_from(Arena& arena, size_t index) noexcept;
  void open_arena(Arena& arena) noexcept;
  [[nodiscard]] bool charge(uint64_t bytes) noexcept;
  void discharge(uint64_t bytes) noexcept;
  void close_arenas() noexcept;

  std::array<std::vector<std::unique_ptr<std::byte, Free>>, kClasses> kept_;
  const uint64_t bytes_max_;
  const uint64_t kept_bytes_max_;
  ring::Ring& ring_;
  MemoryAccount* const memory_;
  Arena small_{.bytes = kArenaBytes, .buffer_bytes_max = kArenaBufferBytesMax};
  Arena large_{.bytes = kLargeArenaBytes, .buffer_bytes_max = kLargeArenaBufferBytesMax};
  uint64_t bytes_out_ = 0;
  uint64_t kept_bytes_ = 0;
};

}  // namespace strata::nbd
