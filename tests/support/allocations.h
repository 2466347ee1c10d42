// How many times the whole program has allocated by operator new. Include it in one source of a
// test program only: it replaces the operators.
#pragma once

#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <new>

namespace strata::testing {

inline std::atomic<uint64_t> allocations{0};

}  // namespace strata::testing

// The sanitizers' operators know more than these.
#if !defined(STRATA_ASAN) && !defined(STRATA_TSAN)
#define STRATA_COUNTS_ALLOCATIONS 1

namespace strata::testing::detail {
inline void* counted(std::size_t bytes) {
  allocations.fetch_add(1, std::memory_order_relaxed);
  void* const memory = std::malloc(bytes == 0 ? 1 : bytes);
  if (memory == nullptr) throw std::bad_alloc();
  return memory;
}
inline void* counted(std::size_t bytes, std::align_val_t alignment) {
  allocations.fetch_add(1, std::memory_order_relaxed);
  const auto unit = static_cast<std::size_t>(alignment);
  void* const memory = std::aligned_alloc(unit, (bytes + unit - 1) / unit * unit);
  if (memory == nullptr) throw std::bad_alloc();
  return memory;
}
}  // namespace strata::testing::detail

// Not inlined: the compiler would find fault with the pairs that it sees the inside of.
[[gnu::noinline]] void* operator new(std::size_t bytes) {
  return strata::testing::detail::counted(bytes);
}
[[gnu::noinline]] void* operator new(std::size_t bytes, std::align_val_t alignment) {
  return strata::testing::detail::counted(bytes, alignment);
}
[[gnu::noinline]] void operator delete(void* memory) noexcept {
  std::free(memory);
}
[[gnu::noinline]] void operator delete(void* memory, std::size_t) noexcept {
  std::free(memory);
}
[[gnu::noinline]] void operator delete(void* memory, std::align_val_t) noexcept {
  std::free(memory);
}
[[gnu::noinline]] void operator delete(void* memory, std::size_t, std::align_val_t) noexcept {
  std::free(memory);
}
#endif
