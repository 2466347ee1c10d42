// What an upload does on one drive, by threads that may block: its file is opened, and has space
// before there is data for it.
//
// Thread rule: the tasks run on the drives' own loop.
#pragma once

#include <optional>

#include "common/async/task.h"
#include "objstore/replica/core.h"

namespace strata::replica {

[[nodiscard]] async::Task<Status> open_file(Core& core, size_t member, drive::Id128 id,
                                            std::optional<drive::BlobFileWriter>& out);

// Up to where the file has space after allocate_ahead with the same arguments.
[[nodiscard]] uint64_t allocated_after(uint64_t end, uint64_t expected_bytes, uint64_t allocated);

// For a write that ends there, in a file of which `expected_bytes` are known to come. `allocated`:
// up to where there is space already.
[[nodiscard]] async::Task<Status> allocate_ahead(Core& core, drive::BlobFileWriter& writer,
                                                 uint64_t end, uint64_t expected_bytes,
                                                 uint64_t& allocated);

}  // namespace strata::replica
