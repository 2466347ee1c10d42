// XXH3 in short slices, with software prefetching between them.
#include "common/base/digest/xxh3_uncached.h"

#include <xxhash.h>
#ifdef STRATA_XXH_DISPATCH
#include <xxh_x86dispatch.h>  // its macros choose the processor's widest registers for the calls below
#endif

#include <algorithm>
#include <memory>

#include "common/base/check.h"
#include "common/base/digest/wide_registers.h"

namespace strata::digest {

// The library asks for memory a few hundred bytes ahead, and the processor's own prefetcher stops
// at the end of each page, so most of the time is spent waiting. Here the second-level cache is
// asked two pages ahead, between slices so short that fetching and computing overlap.
uint64_t xxh3_uncached(Bytes bytes, uint64_t seed) noexcept {
  constexpr size_t kSliceBytes = kKiB;
  constexpr size_t kAheadBytes = 8 * kKiB;
  constexpr size_t kLineBytes = 64;
  thread_local const std::unique_ptr<XXH3_state_t, decltype(&XXH3_freeState)> state(
      XXH3_createState(), &XXH3_freeState);
  CHECK(state != nullptr && XXH3_64bits_reset_withSeed(state.get(), seed) == XXH_OK,
        "there is memory for a digest");
  while (!bytes.empty()) {
    const Bytes slice = bytes.first(std::min(kSliceBytes, bytes.size()));
    // Computed as an integer: the address may be past the end, which is harmless for a prefetch.
    const uintptr_t ahead = reinterpret_cast<uintptr_t>(slice.data()) + kAheadBytes;
    for (size_t line = 0; line < kSliceBytes; line += kLineBytes) {
      // NOLINTNEXTLINE(performance-no-int-to-ptr)
      __builtin_prefetch(reinterpret_cast<const void*>(ahead + line), 0, 2);
    }
    (void)XXH3_64bits_update(state.get(), slice.data(), slice.size());
    clear_wide_registers();
    bytes = bytes.subspan(slice.size());
  }
  return XXH3_64bits_digest(state.get());
}

}  // namespace strata::digest
