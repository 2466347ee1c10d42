// Controls the allocator's free memory: tcmalloc in the program, the C library's in tests and under
// sanitizers.
#pragma once

namespace strata::app {

// Limits the freed memory that the allocator caches. Call before the first thread starts.
void bound_allocator_memory() noexcept;
// Returns cached free memory to the system.
void release_free_memory() noexcept;

}  // namespace strata::app
