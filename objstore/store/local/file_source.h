// Streams a large blob from its file on one of the drives, in runs of verified blocks.
#pragma once

#include <memory>

#include "objstore/store/local/core.h"
#include "objstore/store/store.h"

namespace strata::store::local {

// The range [offset, offset + length), which lies in the blob and is not empty; its first bytes
// have been read when this returns.
[[nodiscard]] async::Task<Result<std::unique_ptr<async::ByteSource>>> open_file_source(
    Core& core, uint64_t placement, drive::BlobName blob, uint64_t offset, uint64_t length);

}  // namespace strata::store::local
