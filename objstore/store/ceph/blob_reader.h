// Reads a blob from RADOS, verifying each block's checksum before returning it.
#pragma once

#include <memory>

#include "common/runtime/async/byte_source.h"
#include "objstore/store/ceph/core.h"

namespace strata::ceph_store {

// The first piece has been read when this succeeds. kOutOfRange for a range outside the body.
[[nodiscard]] async::Task<Result<std::unique_ptr<async::ByteSource>>> read_body(
    Core& core, uint64_t placement, store::BlobRef blob, uint64_t offset, uint64_t length);

}  // namespace strata::ceph_store
