// Streams a blob from the local drives. Every read verifies its blocks, fails over to the next
// drive on a bad copy, and starts a repair of that copy.
#pragma once

#include <memory>

#include "objstore/store/local/core.h"
#include "objstore/store/store.h"

namespace strata::store::local {

// The range [offset, offset + length) of the blob; its first bytes have been read when this
// returns.
[[nodiscard]] async::Task<Result<std::unique_ptr<async::ByteSource>>> open_blob_source(
    Core& core, uint64_t placement, drive::BlobName blob, uint64_t offset, uint64_t length);

}  // namespace strata::store::local
