// Reconciles the MemoryAccount with the process's real memory use.
//
// Requests reserve their memory in the account, but caches, index tables and the allocator's free
// lists can only be measured. They are reported to the account twice a second, and when the process
// is idle or near its limit the allocator gives back what is free.
#pragma once

#include <cstdint>

#include "common/base/memory_account.h"
#include "common/runtime/worker/job_queue.h"

namespace strata::app {

// expected_bytes: what caches and the like will take once they are full. The account outlives the
// queue.
[[nodiscard]] Status monitor_memory(worker::JobQueue& queue, MemoryAccount& account,
                                    uint64_t expected_bytes);

}  // namespace strata::app
