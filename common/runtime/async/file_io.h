// Reading and writing an io::File from a task: through the loop's ring where the file has a
// descriptor, else, for files that a test simulates, on the blocking pool.
//
// Thread rule: inside a task on an event loop. The file, the bytes and the pool outlive the task.
#pragma once

#include <memory>
#include <optional>

#include "common/base/deadline.h"
#include "common/runtime/async/blocking_pool.h"
#include "common/runtime/async/task.h"
#include "common/runtime/io/file_system.h"

namespace strata::async {

// One read on the ring, abandoned at the deadline. Returns the bytes read, or nullopt on timeout or
// failure. The file must have a descriptor. `keep_alive` owns the file and `out`, and is held until
// the read completes.
[[nodiscard]] Task<std::optional<size_t>> try_read_file_at(io::File& file, uint64_t offset,
                                                           MutableBytes out, Deadline deadline,
                                                           std::shared_ptr<const void> keep_alive);

// kYes: as io::File::write_stable_at, for a file of which io::flushes_flagged_writes holds.
enum class Stable : bool { kNo, kYes };
// As io::File::write_at. For a file that was opened as direct, offset, address and length are
// multiples of 4 KiB.
[[nodiscard]] Task<Status> write_file_at(BlockingPool& pool, io::File& file, uint64_t offset,
                                         Bytes data, Stable stable = Stable::kNo);

}  // namespace strata::async
