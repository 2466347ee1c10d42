// Calls tcmalloc's controls if it is linked, else the C library's.
#include "strata/serve/allocator.h"

#include <gperftools/malloc_extension_c.h>
#include <malloc.h>

#include "common/base/bytes.h"

// Null in programs that are not linked with tcmalloc.
#pragma weak MallocExtension_SetNumericProperty
#pragma weak MallocExtension_ReleaseFreeMemory

namespace strata::app {
namespace {

constexpr size_t kThreadCachesBytes = 16 * kMiB;  // of all threads together
constexpr int kArenasMax = 2;                     // of the C library

}  // namespace

void bound_allocator_memory() noexcept {
  if (MallocExtension_SetNumericProperty != nullptr) {
    MallocExtension_SetNumericProperty("tcmalloc.max_total_thread_cache_bytes", kThreadCachesBytes);
  } else {
    mallopt(M_ARENA_MAX, kArenasMax);
  }
}

void release_free_memory() noexcept {
  if (MallocExtension_ReleaseFreeMemory != nullptr) {
    MallocExtension_ReleaseFreeMemory();
  } else {
    malloc_trim(0);
  }
}

}  // namespace strata::app
