// Creates an upload's blob file on one drive and preallocates space for it, using pool threads.
//
// Thread rule: the tasks run on the drives' own loop.
#pragma once

#include <optional>

#include "common/runtime/async/task.h"
#include "objstore/store/local/core.h"

namespace strata::store::local {

[[nodiscard]] async::Task<Status> open_file(Core& core, size_t member, drive::Id128 id,
                                            std::optional<drive::BlobFileWriter>& out);

// The allocated length of the file after allocate_ahead with the same arguments.
[[nodiscard]] uint64_t allocated_after(uint64_t end, uint64_t expected_bytes, uint64_t allocated);

// Preallocates for a write that ends at `end`, in a file known to receive `expected_bytes`.
// `allocated` is the length allocated so far.
[[nodiscard]] async::Task<Status> allocate_ahead(Core& core, drive::BlobFileWriter& writer,
                                                 uint64_t end, uint64_t expected_bytes,
                                                 uint64_t& allocated);

}  // namespace strata::store::local
