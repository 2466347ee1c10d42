// Clears the upper halves of the AVX registers (vzeroupper). Call it after any ISA-L function, and
// after xxHash functions that dispatch on the CPU.
//
// As Debian 12 builds them, they return with the upper halves of the AVX registers in use. Until
// those are cleared, Intel's processors stall at each change between SSE instructions, which our
// code has, and AVX instructions, which memcpy has: a fifth of the time of a small GET.
#pragma once

namespace strata::digest {

#if defined(__x86_64__)
namespace detail {
__attribute__((target("avx"))) inline void zero_upper_halves() noexcept {
  __builtin_ia32_vzeroupper();
}
}  // namespace detail

inline void clear_wide_registers() noexcept {
  if (__builtin_cpu_supports("avx")) detail::zero_upper_halves();
}
#else
inline void clear_wide_registers() noexcept {}
#endif

}  // namespace strata::digest
