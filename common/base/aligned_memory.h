// Allocates memory aligned for direct I/O. The result is never null: as with any operator new, the
// process waits until memory is available (std::set_new_handler).
#pragma once

#include <cstddef>
#include <memory>
#include <new>

namespace strata {

inline constexpr std::align_val_t kDirectAlignment{4096};

struct FreeAligned {
  void operator()(std::byte* memory) const noexcept { ::operator delete(memory, kDirectAlignment); }
};
using AlignedMemory = std::unique_ptr<std::byte[], FreeAligned>;

[[nodiscard]] inline AlignedMemory allocate_aligned(size_t bytes) {
  return AlignedMemory(static_cast<std::byte*>(::operator new(bytes, kDirectAlignment)));
}

}  // namespace strata
