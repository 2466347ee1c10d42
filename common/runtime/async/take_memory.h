// Reserves memory from a MemoryAccount inside a task, waiting in line if none is free.
#pragma once

#include "common/base/deadline.h"
#include "common/base/memory_account.h"
#include "common/base/result.h"
#include "common/runtime/async/task.h"

namespace strata::async {

// How long a task waits before its client is told to retry.
inline constexpr Duration kMemoryWaitTimeout = std::chrono::seconds(20);
// One reservation is capped at the capacity divided by this.
inline constexpr uint64_t kMemoryShareMax = 4;

// kBusy on timeout. Always succeeds with a null account. Sizes below
// MemoryAccount::kCountedBytesMin are not counted.
[[nodiscard]] Task<Result<MemoryLease>> take_memory(MemoryAccount* account, uint64_t bytes,
                                                    Duration timeout = kMemoryWaitTimeout);

}  // namespace strata::async
